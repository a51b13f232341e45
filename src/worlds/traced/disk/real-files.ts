import { accessSync, constants, lstatSync, readlinkSync, realpathSync, type Stats, statSync } from 'node:fs';

/** Avoids an exception for a missing file, which is much slower than a return value. */
const NO_THROW = { throwIfNoEntry: false } as const;

/** lstat(2) of a real path. Returns null on any error. */
export function tryLstat(path: string): Stats | null {
  try {
    return lstatSync(path, NO_THROW) ?? null;
  } catch {
    return null;
  }
}

/** stat(2) of a real path, which follows symlinks. Returns null on any error. */
export function tryStat(path: string): Stats | null {
  try {
    return statSync(path, NO_THROW) ?? null;
  } catch {
    return null;
  }
}

/** Resolves symlinks, and throws if the file is missing. A descriptor link in /proc needs only one readlink(2) instead of one per component. */
export function resolvedPath(path: string, readLink: (link: string) => string = readlinkSync): string {
  const target = /^\/proc\/\d+\/fd\/\d+$/.test(path) ? readLink(path) : '';
  return target.startsWith('/') && !target.endsWith(' (deleted)') ? target : realpathSync.native(path);
}

/** Whether the real permissions allow writing to a file. */
export function isWritable(path: string): boolean {
  return isAllowed(path, constants.W_OK);
}

/** Whether a file may be executed. False on a file system that is mounted with `noexec`. */
export function isExecutable(path: string): boolean {
  return isAllowed(path, constants.X_OK);
}

function isAllowed(path: string, mode: number): boolean {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
}
