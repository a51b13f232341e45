import { statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, dirname, isAbsolute, join } from 'node:path';
import { searchPath } from '../../local/programs/search-path.ts';
import { SYSTEM_FOLDERS } from '../../servers/program-folders.ts';

/** Returns the directories that are searched, in order, for the programs of a test in `folder`. This is also the programs' PATH. */
export function testSearchPath(folder?: string): string[] {
  return [...new Set([...searchPath(folder), dirname(process.execPath)])];
}

/**
 * Returns the search path of older stored runs (`Semantics.ignoresShell`), in which Node's directory precedes the PATH. Each step of
 * a path search takes virtual time, so these runs replay only with the same order.
 */
export function formerPathOfTests(): string[] {
  const { VIRTUAL_ENV, CONDA_PREFIX, PATH = '' } = process.env;
  const folders = [...PATH.split(delimiter).filter((folder) => isAbsolute(folder)), ...SYSTEM_FOLDERS];
  const activated = [VIRTUAL_ENV, CONDA_PREFIX].flatMap((prefix) => (prefix ? [join(prefix, 'bin')] : []));
  const activatedOnPath = folders.filter((folder) => activated.includes(folder));
  return [...new Set([...activatedOnPath, dirname(process.execPath), ...folders])];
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
