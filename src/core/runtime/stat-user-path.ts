import { type Stats, statSync } from 'node:fs';

/** Stats a user-supplied path. Returns undefined on any error, such as a missing file, an overlong path or a symlink loop. */
export function statUserPath(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}
