import { statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { searchPath } from '../../local/programs/search-path.ts';

/** Returns the directories that are searched, in order, for the programs of a test in `folder`. This is also the programs' PATH. */
export function testSearchPath(folder?: string): string[] {
  return [...new Set([...searchPath(folder), dirname(process.execPath)])];
}

/**
 * Resolves a path as Node does: `server` may mean `server.js` or `server/index.js`. Returns null if there is no such
 * file.
 */
export function fileAt(path: string): string | null {
  if (statSync(path, { throwIfNoEntry: false })?.isFile()) return path;
  try {
    return createRequire(path).resolve(path);
  } catch {
    return null;
  }
}
