import { spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { ServerBinary } from '../../../core/world/process-deployment.ts';
import { asUser, userOf } from '../users.ts';
import { locateBinary } from './required.ts';

/**
 * Throws a `UsageError` if the servers' Unix user cannot read their programs, for example in another user's home. The
 * servers would otherwise fail with an obscure error.
 */
export function requireReadablePrograms(requires: readonly ServerBinary[] = [], user?: string): void {
  for (const path of requires.flatMap((required) => locateBinary(required) ?? [])) {
    const why = whyUnreadable(path, user);
    if (why !== null) throw new UsageError(why);
  }
}

/** Explains why `user` cannot read a file and how to fix that. Returns null if the file is readable. */
export function whyUnreadable(path: string, user = 'root'): string | null {
  if (user === 'root') return null;
  const [program, ...args] = asUser(userOf(user), ['test', '-r', path]);
  if (spawnSync(program!, args).status === 0) return null;
  const blockingDirectory = inaccessibleAncestor(path);
  const advice =
    blockingDirectory === null
      ? 'make it readable by other users'
      : `chmod o+x ${blockingDirectory} gives other users access`;
  return `${path} can't be read by the user ${user}, who runs the servers: ${advice}, or run Momus as an ordinary user who can read it`;
}

/** Returns the outermost ancestor directory that lacks `o+x`, or null. */
function inaccessibleAncestor(path: string): string | null {
  const folder = dirname(path);
  if (folder === path) return null;
  return inaccessibleAncestor(folder) ?? ((statSync(folder).mode & 0o001) === 0 ? folder : null);
}
