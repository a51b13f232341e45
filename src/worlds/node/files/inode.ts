import type { FileBytes } from '../../../core/faults/file-bytes.ts';

export const TYPE_MASK = 0o170000;
export const DIRECTORY = 0o040000;
export const REGULAR = 0o100000;
export const SYMLINK = 0o120000;
export const CHARACTER_DEVICE = 0o020000;
export const FIFO = 0o010000;
export const SOCKET = 0o140000;

/** The driver of a device file. */
export interface Device {
  /** Whether writes are log output for people, which no program reads. */
  readonly isOutput?: boolean;
  /** Reads into `out`. Returns the number of bytes read, or 0 at EOF. */
  read(out: Uint8Array): number;
  write(bytes: Uint8Array): void;
  /** Called when a program closes the device. */
  close?(): void;
}

/** Bytes of a regular file. */
export interface FileContent extends FileBytes {
  /** Whether the file was written on this machine, as opposed to an unmodified project file. */
  readonly isOwn: boolean;
  /** Reads into `out` from offset `at`. Returns the number of bytes read, which is short at the end of the file. */
  read(out: Uint8Array, at: number): number;
  /** Called when a program opens or closes the file. */
  open?(): void;
  close?(): void;
}

/** The current state of a file, directory or symbolic link. Times are in ms since the epoch. */
export interface Inode {
  readonly id: number;
  /** Type and permissions. */
  mode: number;
  uid: number;
  gid: number;
  accessed: number;
  modified: number;
  /** ctime: the last change to its attributes or links. */
  changed: number;
  readonly born: number;
  /** Number of hard links. */
  links: number;
  /** Entries of a directory, or a function that reads them from the real disk at first use. */
  names: Map<string, Inode> | (() => Map<string, Inode>) | null;
  /** Bytes of a regular file. */
  readonly data: FileContent | null;
  /** Target of a symbolic link. */
  readonly target: string | null;
  readonly device: Device | null;
  /** The directory and name of the inode's most recent hard link. A directory has only one link. */
  parent: Inode | null;
  name: string;
  /** Set on the root: rewrites an absolute path before it is looked up (`ProgramPaths.redirect`). */
  redirect?: (path: string) => string;
}

/** Points a directory entry at an inode, or removes the entry if `inode` is null. */
export interface Naming {
  readonly directory: Inode;
  readonly name: string;
  readonly inode: Inode | null;
}

/** Attributes that programs can set and a power loss can revert. */
export type Attributes = Pick<Inode, 'mode' | 'uid' | 'gid' | 'accessed' | 'modified'>;

export function isDirectory(inode: Inode): boolean {
  return inode.names !== null;
}

/** Whether an open file is a pipe. */
export function isPipe(file: { readonly inode: Inode } | undefined): boolean {
  return file !== undefined && (file.inode.mode & TYPE_MASK) === FIFO;
}

/** Entries of a directory. */
export function namesIn(directory: Inode): Map<string, Inode> {
  if (typeof directory.names === 'function') directory.names = directory.names();
  return directory.names!;
}

/** Sets or, if `inode` is null, removes a directory entry. Returns the inode that the entry pointed to before. */
export function placeName(directory: Inode, name: string, inode: Inode | null): Inode | null {
  const names = namesIn(directory);
  const previous = names.get(name) ?? null;
  if (previous !== null) previous.links--;
  if (inode === null) {
    names.delete(name);
    return previous;
  }
  names.set(name, inode);
  inode.links++;
  inode.parent = directory;
  inode.name = name;
  return previous;
}

/** Size in bytes of a file, of a link's target, or of a directory's block. */
export function sizeOf({ data, device, target }: Inode): number {
  if (device !== null) return 0;
  return data?.size ?? (target === null ? 4096 : Buffer.byteLength(target));
}

/** Returns the link count of stat(2). For a directory, it includes the directory's `.` and the `..` of each subdirectory. */
export function linksOf(inode: Inode): number {
  if (!isDirectory(inode)) return inode.links;
  let count = 2;
  for (const child of namesIn(inode).values()) if (isDirectory(child)) count++;
  return inode.links === 0 ? 0 : count;
}

/** Returns a file's path, or its last path if it was deleted. */
export function pathOf(inode: Inode): string {
  if (inode.parent === null) return '/';
  const parentPath = pathOf(inode.parent);
  return parentPath === '/' ? `/${inode.name}` : `${parentPath}/${inode.name}`;
}
