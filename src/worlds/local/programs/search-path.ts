import { accessSync, constants, existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { delimiter, dirname, isAbsolute, join, resolve } from 'node:path';
import {
  DISTRIBUTION,
  OFF_PATH_FOLDERS,
  POSTGRES_VERSIONS,
  SYSTEM_FOLDERS,
} from '../../servers/program-folders.ts';

/**
 * Lists the directories to search for programs, in order: the PATH (with relative entries resolved as a shell does),
 * the system directories, and each `node_modules/.bin` from `project` upwards.
 */
export function searchPath(project = '.'): string[] {
  const { PATH } = process.env;
  const fromPath = PATH
    ? PATH.split(delimiter).map((folder) => (isAbsolute(folder) ? folder : resolve(folder)))
    : [];
  return [...new Set([...fromPath, ...SYSTEM_FOLDERS, ...npmBinDirectories(resolve(project))])];
}

function npmBinDirectories(folder: string): string[] {
  const local = [join(folder, 'node_modules/.bin')].filter((path) => existsSync(path));
  return folder === dirname(folder) ? local : [...local, ...npmBinDirectories(dirname(folder))];
}

/**
 * Finds a program by name or path. Returns null if it is not installed. Debian keeps some servers off the PATH, or puts
 * wrapper scripts there that need root and pick their own version, so the real binaries take precedence.
 */
export function findProgram(name: string): string | null {
  if (isAbsolute(name)) return isExecutable(name) ? name : null;
  const found = firstMatch(name);
  const isUserInstalled = found !== null && !DISTRIBUTION.includes(dirname(found));
  return isUserInstalled ? found : (findExecutableIn(name, offPathFolders()) ?? found);
}

/**
 * Returns the first match in the search path. If a system directory has the same file, returns that path instead, so
 * that runs do not depend on the order of `/bin` and `/usr/bin` in the PATH.
 */
function firstMatch(name: string): string | null {
  const found = findExecutableIn(name, searchPath());
  const systemFile = findExecutableIn(name, SYSTEM_FOLDERS);
  return found !== null && systemFile !== null && realpathSync(found) === realpathSync(systemFile)
    ? systemFile
    : found;
}

/**
 * Finds a program in the installation at `root`, which is a conda prefix or an unpacked Debian package. Returns null if
 * it is not there.
 */
export function installedProgram(name: string, root: string): string | null {
  return findExecutableIn(name, [
    ...offPathFolders(root),
    ...SYSTEM_FOLDERS.map((folder) => join(root, folder)),
  ]);
}

function offPathFolders(root = '/'): string[] {
  return [...postgresFolders(root), ...OFF_PATH_FOLDERS.map((folder) => join(root, folder))];
}

/** Lists the `bin` directories of the installed PostgreSQL versions, newest first. */
function postgresFolders(root: string): string[] {
  try {
    return readdirSync(join(root, POSTGRES_VERSIONS))
      .sort((a, b) => Number(b) - Number(a))
      .map((version) => join(root, POSTGRES_VERSIONS, version, 'bin'));
  } catch {
    return [];
  }
}

/** Returns the first executable of this name in `folders`, or null. */
export function findExecutableIn(name: string, folders: readonly string[]): string | null {
  return folders.map((folder) => join(folder, name)).find(isExecutable) ?? null;
}

/** Whether the path is an executable regular file. Directories also have execute permission. */
export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
