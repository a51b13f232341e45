import type { FileBytes } from '../../../core/faults/file-bytes.ts';

export const TYPE_MASK = 0o170000;
export const DIRECTORY = 0o040000;
export const REGULAR = 0o100000;
export const SYMLINK = 0o120000;
export const CHARACTER_DEVICE = 0o020000;
export const FIFO = 0o010000;
export const SOCKET = 0o140000;

/** Driver of a file that is a device. */
export interface Device {
  /** Whether people read what is written there, and no program. */
  readonly isOutput?: boolean;
  /** Fills `out`. Returns the number of bytes read, 0 at the end. */
  read(out: Uint8Array): number;
  write(bytes: Uint8Array): void;
  /** To be called when a program closes it. */
  close?(): void;
}

/** Bytes of a regular file. */
export interface FileContent extends FileBytes {
  /** Whether the file was written on this machine, and isn't just one of the project. */
  readonly isOwn: boolean;
  /** Fills `out` from `at` on. Returns the number of bytes read, which is smaller at the end of the file. */
  read(out: Uint8Array, at: number): number;
  /** To be called when a program opens the file, and when it closes it. */
  open?(): void;
  close?(): void;
}

/** A file, directory or symbolic link, as programs see it now. Times in ms since 1970. */
export interface Inode {
  readonly id: number;
  /** Type and permissions. */
  mode: number;
  uid: number;
  gid: number;
  accessed: number;
  modified: number;
  /** ctime: last change of its attributes or names. */
  changed: number;
  readonly born: number;
  /** Number of its names. */
  links: number;
  /** Entries of a directory, or a function that reads them from the real disk at first use. */
  names: Map<string, Inode> | (() => Map<string, Inode>) | null;
  /** Bytes of a regular file. */
  readonly data: FileContent | null;
  /** Target of a symbolic link. */
  readonly target: string | null;
  readonly device: Device | null;
  /** Directory and name that it got last. A directory has no others. */
  parent: Inode | null;
  name: string;
}

/** A name of a directory and its new inode; null removes the name. */
export interface Naming {
  readonly directory: Inode;
  readonly name: string;
  readonly inode: Inode | null;
}

/** Attributes that programs set, and that a power loss may take back. */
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

/** Gives a name of a directory to an inode, or removes the name. Returns the inode that had it before. */
export function placeName(directory: Inode, name: string, inode: Inode | null): Inode | null {
  const names = namesIn(directory);
  const before = names.get(name) ?? null;
  if (before !== null) before.links--;
  if (inode === null) {
    names.delete(name);
    return before;
  }
  names.set(name, inode);
  inode.links++;
  inode.parent = directory;
  inode.name = name;
  return before;
}

/** Size in bytes of a file, of a link's target, or of a directory's block. */
export function sizeOf({ data, device, target }: Inode): number {
  if (device !== null) return 0;
  return data?.size ?? (target === null ? 4096 : Buffer.byteLength(target));
}

/** Number of links, as stat(2) counts them: `.` of a directory and `..` of those in it count, too. */
export function linksOf(inode: Inode): number {
  if (!isDirectory(inode)) return inode.links;
  let count = 2;
  for (const child of namesIn(inode).values()) if (isDirectory(child)) count++;
  return inode.links === 0 ? 0 : count;
}

/** Path of a file; after its last name was removed, the path that it had. */
export function pathOf(inode: Inode): string {
  if (inode.parent === null) return '/';
  const above = pathOf(inode.parent);
  return above === '/' ? `/${inode.name}` : `${above}/${inode.name}`;
}
