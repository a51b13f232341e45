import { statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, dirname, isAbsolute, join } from 'node:path';
import { searchPath } from '../../local/programs/search-path.ts';
import { SYSTEM_FOLDERS } from '../../servers/program-folders.ts';

/** Directories in which a test in `folder` finds programs, in order. They are also the PATH of these programs. */
export function pathOfTests(folder?: string): string[] {
  return [...new Set([...searchPath(folder), dirname(process.execPath)])];
}

/**
 * These directories in the order of `Semantics.ignoresShell`: Node's came before the PATH. Each step of a search takes virtual time, so runs under
 * those semantics replay only with this order.
 */
export function formerPathOfTests(): string[] {
  const { VIRTUAL_ENV, CONDA_PREFIX, PATH = '' } = process.env;
  const folders = [...PATH.split(delimiter).filter((folder) => isAbsolute(folder)), ...SYSTEM_FOLDERS];
  const activated = [VIRTUAL_ENV, CONDA_PREFIX].flatMap((prefix) => (prefix ? [join(prefix, 'bin')] : []));
  const first = folders.filter((folder) => activated.includes(folder));
  return [...new Set([...first, dirname(process.execPath), ...folders])];
}

/** Finds the file that a path names, as Node does: `server` may be `server.js`, or `server/index.js`; null: there is none. */
export function fileAt(path: string): string | null {
  if (statSync(path, { throwIfNoEntry: false })?.isFile()) return path;
  try {
    return createRequire(path).resolve(path);
  } catch {
    return null;
  }
}
