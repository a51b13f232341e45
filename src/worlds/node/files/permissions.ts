import { FileError } from './file-error.ts';
import type { Inode } from './inode.ts';

/** Id of the ordinary user and group that all programs run as, and that own all files. */
export const USER = 1000;

export const READ = 4;
export const WRITE = 2;
export const EXECUTE = 1;

/** Throws EACCES unless the user has all of these permissions, a sum of `READ`, `WRITE` and `EXECUTE` (for a directory: search). */
export function requirePermission(inode: Inode, wanted: number): void {
  if (((inode.mode >> 6) & wanted) !== wanted) throw new FileError('EACCES');
}
