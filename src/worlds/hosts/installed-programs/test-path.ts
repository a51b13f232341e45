import { statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, dirname, isAbsolute, join } from 'node:path';
import { searchPath } from '../../local/programs/search-path.ts';
import { SYSTEM_FOLDERS } from '../../servers/program-folders.ts';

/**
 * Returns the directories in which a test in `folder` finds programs, in order. They also form those programs' PATH.
 */
export function pathOfTests(folder?: string): string[] {
  return [...new Set([...searchPath(folder), dirname(process.execPath)])];
}

/**
 * Returns the search path under `Semantics.ignoresShell`, in which Node's directory precedes the PATH. Each step of a
 * search takes virtual time, so runs with those semantics replay only with this order.
 */
export function formerPathOfTests(): string[] {
  const { VIRTUAL_ENV, CONDA_PREFIX, PATH = '' } = process.env;
  const folders = [...PATH.split(delimiter).filter((folder) => isAbsolute(folder)), ...SYSTEM_FOLDERS];
  const activated = [VIRTUAL_ENV, CONDA_PREFIX].flatMap((prefix) => (prefix ? [join(prefix, 'bin')] : []));
  const first = folders.filter((folder) => activated.includes(folder));
  return [...new Set([...first, dirname(process.execPath), ...folders])];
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
