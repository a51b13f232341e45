import { accessSync, constants, lstatSync, readlinkSync, realpathSync, type Stats, statSync } from 'node:fs';

/** An exception takes much longer than an answer. */
const NOTHING_THERE = { throwIfNoEntry: false } as const;

/** Attributes of a file of the real disk, without following a link. Null if the path leads nowhere: below a file, through a loop, or too long. */
export function lookAt(path: string): Stats | null {
  try {
    return lstatSync(path, NOTHING_THERE) ?? null;
  } catch {
    return null;
  }
}

/** Attributes of a file of the real disk, or of the target if it is a link. Null if the path leads nowhere. */
export function lookBehind(path: string): Stats | null {
  try {
    return statSync(path, NOTHING_THERE) ?? null;
  } catch {
    return null;
  }
}

/** The path without symbolic links. Throws if it leads nowhere. For a descriptor in /proc, one readlink(2) replaces one for each component. */
export function resolvedPath(path: string, readLink: (link: string) => string = readlinkSync): string {
  const target = /^\/proc\/\d+\/fd\/\d+$/.test(path) ? readLink(path) : '';
  return target.startsWith('/') && !target.endsWith(' (deleted)') ? target : realpathSync.native(path);
}

/** Whether the permissions of a file let its programs write it. */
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
