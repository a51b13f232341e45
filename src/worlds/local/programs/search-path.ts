import { accessSync, constants, existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { delimiter, dirname, isAbsolute, join, resolve } from 'node:path';
import {
  DISTRIBUTION,
  KEPT_APART,
  POSTGRES_VERSIONS,
  SYSTEM_FOLDERS,
} from '../../servers/program-folders.ts';

/**
 * Directories in which programs are searched, in order: the PATH, with relative entries resolved as a shell does; the system's directories; and each
 * `node_modules/.bin` from `project` upwards.
 */
export function searchPath(project = '.'): string[] {
  const { PATH } = process.env;
  const given = PATH
    ? PATH.split(delimiter).map((folder) => (isAbsolute(folder) ? folder : resolve(folder)))
    : [];
  return [...new Set([...given, ...SYSTEM_FOLDERS, ...packageCommands(resolve(project))])];
}

function packageCommands(folder: string): string[] {
  const own = [join(folder, 'node_modules/.bin')].filter((path) => existsSync(path));
  return folder === dirname(folder) ? own : [...own, ...packageCommands(dirname(folder))];
}

/**
 * Where a program is, by its name or path; null when it is not on this machine. Debian keeps some servers apart; on the PATH are scripts
 * in their place, which want to be root and choose the version themselves, or nothing.
 */
export function findProgram(name: string): string | null {
  if (isAbsolute(name)) return isExecutable(name) ? name : null;
  const found = firstOf(name);
  const isChosen = found !== null && !DISTRIBUTION.includes(dirname(found));
  return isChosen ? found : (inFolders(name, keptApart()) ?? found);
}

/**
 * The first program of this name. Where the machine's own folders have the same file, its path there is given, so that
 * runs don't depend on the order of `/bin` and `/usr/bin` in a PATH.
 */
function firstOf(name: string): string | null {
  const found = inFolders(name, searchPath());
  const own = inFolders(name, SYSTEM_FOLDERS);
  return found !== null && own !== null && realpathSync(found) === realpathSync(own) ? own : found;
}

/** A program of the installation in `root`, which is a conda prefix or an unpacked Debian package; null if it has none. */
export function installedProgram(name: string, root: string): string | null {
  return inFolders(name, [...keptApart(root), ...SYSTEM_FOLDERS.map((folder) => join(root, folder))]);
}

function keptApart(root = '/'): string[] {
  return [...postgresFolders(root), ...KEPT_APART.map((folder) => join(root, folder))];
}

/** The newest first. */
function postgresFolders(root: string): string[] {
  try {
    return readdirSync(join(root, POSTGRES_VERSIONS))
      .sort((a, b) => Number(b) - Number(a))
      .map((version) => join(root, POSTGRES_VERSIONS, version, 'bin'));
  } catch {
    return [];
  }
}

/** The first program of this name; null: there is none. */
export function inFolders(name: string, folders: readonly string[]): string | null {
  return folders.map((folder) => join(folder, name)).find(isExecutable) ?? null;
}

/** Folders can be searched, which is no reason to run them. */
export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
