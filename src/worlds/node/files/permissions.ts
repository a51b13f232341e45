import { FileError } from './file-error.ts';
import type { Inode } from './inode.ts';

/** The UID and GID of the unprivileged user that runs all programs and owns all files. */
export const USER = 1000;

export const READ = 4;
export const WRITE = 2;
export const EXECUTE = 1;

/** Throws EACCES unless the user has all permissions in `required`, a mask of `READ`, `WRITE` and `EXECUTE`. */
export function requirePermission(inode: Inode, required: number): void {
  if (((inode.mode >> 6) & required) !== required) throw new FileError('EACCES');
}
