import { FileError } from './file-error.ts';
import type { FileSystem } from './file-system.ts';
import type { Inode } from './inode.ts';
import { USER } from './permissions.ts';

export function chmod(files: FileSystem, inode: Inode, mode: number): void {
  files.setAttributes(inode, { mode: (inode.mode & ~0o7777) | (mode & 0o7777) });
}

/** chown(2) for an unprivileged user, who cannot give files away. An ID of -1 means no change. */
export function chown(files: FileSystem, inode: Inode, uid: number, gid: number): void {
  if ([uid, gid].some((id) => id !== USER && id !== UNCHANGED && id !== -1)) throw new FileError('EPERM');
  files.setAttributes(inode, {});
}

/** The ID -1 as an unsigned 32-bit number. */
const UNCHANGED = 0xffff_ffff;

/** Sets times as utimensat(2) does, in ms since the epoch. */
export function setTimes(files: FileSystem, inode: Inode, accessed: number, modified: number): void {
  files.setAttributes(inode, { accessed, modified });
}
