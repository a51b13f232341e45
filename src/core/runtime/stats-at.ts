import { type Stats, statSync } from 'node:fs';

/**
 * Stats of the file at a path that somebody typed; undefined if there is none, and for what can't be the path of anything: one that is too long, or a link
 * that leads to itself.
 */
export function statsAt(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}
