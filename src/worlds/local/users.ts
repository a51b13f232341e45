import { chownSync, readFileSync } from 'node:fs';
import { UsageError } from '../../core/errors/usage-error.ts';

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

/** Looks up the UID and GID of a Unix user. */
export function userOf(name: string): Owner {
  const line = readFileSync('/etc/passwd', 'utf8')
    .split('\n')
    .map((entry) => entry.split(':'))
    .find(([user]) => user === name);
  if (line === undefined)
    throw new UsageError(`the servers must run as the user "${name}", who does not exist on this machine`);
  return { uid: Number(line[2]), gid: Number(line[3]) };
}

/** Changes a file's owner. Does nothing if root is the only mapped user (see `isRootOnlyUser`). */
export function chownTo(path: string, { uid, gid }: Owner): void {
  if (!isRootOnlyUser()) chownSync(path, uid, gid);
}

/** Wraps a command so that it runs as the given user. */
export function asUser({ uid, gid }: Owner, command: readonly string[]): string[] {
  const switchUser = isRootOnlyUser()
    ? // Maps the only user to another ID, which satisfies servers that refuse to run as root.
      ['unshare', '--user', `--map-user=${uid}`, `--map-group=${gid}`]
    : ['setpriv', `--reuid=${uid}`, `--regid=${gid}`, '--init-groups'];
  return [...switchUser, '--', ...command];
}

/** Whether root is the only mapped user, as in a user namespace created by a non-root user. */
export function isRootOnlyUser(): boolean {
  const ranges = readFileSync('/proc/self/uid_map', 'utf8').trim().split('\n');
  return ranges.length === 1 && ranges[0]!.trim().split(/\s+/)[2] === '1';
}
