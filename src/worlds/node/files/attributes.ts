import { FileError } from './file-error.ts';
import type { FileSystem } from './file-system.ts';
import type { Inode } from './inode.ts';
import { USER } from './permissions.ts';

export function chmod(files: FileSystem, inode: Inode, mode: number): void {
  files.setAttributes(inode, { mode: (inode.mode & ~0o7777) | (mode & 0o7777) });
}

/** Changes owners as chown(2) does for an ordinary user, who can't give files away; -1 leaves an owner as it is. */
export function chown(files: FileSystem, inode: Inode, uid: number, gid: number): void {
  if ([uid, gid].some((id) => id !== USER && id !== UNCHANGED && id !== -1)) throw new FileError('EPERM');
  files.setAttributes(inode, {});
}

/** -1 as an unsigned number. */
const UNCHANGED = 0xffff_ffff;

/** Sets times as utimensat(2) does; ms since 1970. */
export function setTimes(files: FileSystem, inode: Inode, accessed: number, modified: number): void {
  files.setAttributes(inode, { accessed, modified });
}
