import type { FileData } from './file-data.ts';
import type { Attributes, Time } from './fuse.ts';

export const S_IFMT = 0o170000;
export const S_IFDIR = 0o040000;
export const S_IFREG = 0o100000;
export const S_IFLNK = 0o120000;

/** A file, directory, symbolic link, socket or pipe, as programs see it now. */
export interface Inode {
  readonly id: number;
  /** Type and permissions. */
  mode: number;
  uid: number;
  gid: number;
  readonly rdev: number;
  atime: Time;
  mtime: Time;
  ctime: Time;
  /** Number of hard links; 0 or 1 for a directory. */
  links: number;
  /** The entries, if this is a directory. */
  readonly entries: Map<string, Inode> | null;
  /** The parent, if this is a directory. */
  parent: Inode | null;
  /** The contents, if this is a regular file. */
  readonly data: FileData | null;
  /** The target, if this is a symbolic link. */
  readonly target: string | null;
  /** Number of unsynced changes to its names or attributes. */
  unsynced: number;
  /** The kernel's reference count (FUSE lookup count). */
  lookups: number;
}

export function isDirectory(inode: Inode): boolean {
  return (inode.mode & S_IFMT) === S_IFDIR;
}

export function attributesOf(inode: Inode): Attributes {
  const { id, data, target, entries } = inode;
  return {
    node: id,
    size: data?.size ?? (target === null ? 4096 : Buffer.byteLength(target)),
    atime: inode.atime,
    mtime: inode.mtime,
    ctime: inode.ctime,
    mode: inode.mode,
    links: entries === null ? inode.links : 2 + subdirectories(entries),
    uid: inode.uid,
    gid: inode.gid,
    rdev: inode.rdev,
  };
}

function subdirectories(entries: ReadonlyMap<string, Inode>): number {
  let count = 0;
  for (const inode of entries.values()) if (isDirectory(inode)) count++;
  return count;
}

export function timeNow(): Time {
  const ms = Date.now();
  return { s: Math.floor(ms / 1000), ns: (ms % 1000) * 1_000_000 };
}
