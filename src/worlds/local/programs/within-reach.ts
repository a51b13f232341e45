import { spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { ServerBinary } from '../../../core/world/process-deployment.ts';
import { asUser, userOf } from '../users.ts';
import { placeOf } from './required.ts';

/** Throws a `UsageError` where the Unix user of the servers may not read them, as in the home of another: they would fail with any message. */
export function refuseOutOfReach(requires: readonly ServerBinary[] = [], user?: string): void {
  for (const place of requires.flatMap((one) => placeOf(one) ?? [])) {
    const why = whyOutOfReach(place, user);
    if (why !== null) throw new UsageError(why);
  }
}

/** Why this user may not read a file, and what to do; null: he may. */
export function whyOutOfReach(place: string, user = 'root'): string | null {
  if (user === 'root') return null;
  const [program, ...args] = asUser(userOf(user), ['test', '-r', place]);
  if (spawnSync(program!, args).status === 0) return null;
  const closed = closedAbove(place);
  const opened = closed === null ? 'let others read it' : `chmod o+x ${closed} lets others in`;
  return `${place} can't be read by the user ${user}, as whom the servers run: ${opened}, or run Momus as an ordinary user who can read it`;
}

/** The first folder on the way to a file that is closed to others; null: there is none. */
function closedAbove(path: string): string | null {
  const folder = dirname(path);
  if (folder === path) return null;
  return closedAbove(folder) ?? ((statSync(folder).mode & 0o001) === 0 ? folder : null);
}
