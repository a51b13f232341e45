import { chownSync, readFileSync } from 'node:fs';
import { UsageError } from '../../core/errors/usage-error.ts';

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

/** The numbers of a Unix user. */
export function userOf(name: string): Owner {
  const line = readFileSync('/etc/passwd', 'utf8')
    .split('\n')
    .map((entry) => entry.split(':'))
    .find(([user]) => user === name);
  if (line === undefined)
    throw new UsageError(`there is no user "${name}" on this machine, as whom the servers are to run`);
  return { uid: Number(line[2]), gid: Number(line[3]) };
}

/** Gives a file to a user; does nothing where root is the only one (`isRootAlone`). */
export function give(path: string, { uid, gid }: Owner): void {
  if (!isRootAlone()) chownSync(path, uid, gid);
}

/** A command line that goes on as this user. */
export function asUser({ uid, gid }: Owner, command: readonly string[]): string[] {
  const become = isRootAlone()
    ? // Another name for the same one, which is all that servers ask for that refuse to run as root.
      ['unshare', '--user', `--map-user=${uid}`, `--map-group=${gid}`]
    : ['setpriv', `--reuid=${uid}`, `--regid=${gid}`, '--init-groups'];
  return [...become, '--', ...command];
}

/** Whether there are no other users here: so it is in a namespace that an ordinary user has made. */
export function isRootAlone(): boolean {
  const ranges = readFileSync('/proc/self/uid_map', 'utf8').trim().split('\n');
  return ranges.length === 1 && ranges[0]!.trim().split(/\s+/)[2] === '1';
}
