import { closeSync, fstatSync, openSync, readSync, type Stats } from 'node:fs';
import { outside } from '../../../core/determinism/thread-state.ts';
import { FileError } from '../../node/files/file-error.ts';
import { type Device, type FileContent, type Inode, pathOf } from '../../node/files/inode.ts';
import { IN_MODIFY } from '../descriptors/watcher.ts';
import { tryLstat } from '../disk/real-files.ts';
import { USER } from '../kernel/user.ts';
import type { SharedDisk } from './shared-disk.ts';
import { SharedNames } from './shared-names.ts';

const NO_BYTES = new Uint8Array(0);

function throwUnsupported(): never {
  throw new FileError('ENOTSUP');
}

/** Simulated programs cannot read or write the sockets and FIFOs of traced programs. */
const UNSUPPORTED_DEVICE: Device = { read: throwUnsupported, write: throwUnsupported };

/** A real file as simulated programs see it. Traced programs may change it too, so its attributes are read again after any change. */
export class SharedInode implements Inode {
  readonly uid = USER;
  readonly gid = USER;
  readonly names: SharedNames | null;
  readonly data: SharedContent | null;
  readonly target: string | null;
  readonly device: Device | null;
  parent: Inode | null = null;
  name = '';
  private readonly files: SharedDisk;
  private cachedStats: Stats;
  /** The value of `SharedDisk.changes` when the attributes were last read. */
  private cachedAt = -1;

  constructor(files: SharedDisk, cachedStats: Stats, target: string | null) {
    this.files = files;
    this.cachedStats = cachedStats;
    this.names = cachedStats.isDirectory() ? new SharedNames(files, this) : null;
    this.data = cachedStats.isFile() ? new SharedContent(files, this) : null;
    this.device = cachedStats.isFIFO() || cachedStats.isSocket() ? UNSUPPORTED_DEVICE : null;
    this.target = target;
  }

  get id(): number {
    const { dev, ino } = this.cachedStats;
    return this.files.machine.files.inode(BigInt(dev), BigInt(ino));
  }

  /** The file's current attributes. */
  get stats(): Stats {
    const { changes } = this.files;
    if (this.cachedAt === changes) return this.cachedStats;
    this.cachedAt = changes;
    const { fd } = this.data ?? {};
    const current = outside(() => (fd == null ? tryLstat(this.files.real(pathOf(this))) : fstatSync(fd)));
    if (current?.ino === this.cachedStats.ino) this.cachedStats = current;
    else this.cachedStats.nlink = 0;
    return this.cachedStats;
  }

  get mode(): number {
    return this.stats.mode;
  }

  get links(): number {
    const { nlink, dev, ino } = this.stats;
    return nlink - this.files.machine.disk.removedNames(BigInt(dev), BigInt(ino));
  }

  get accessed(): number {
    return this.time('accessed');
  }

  get modified(): number {
    return this.time('modified');
  }

  get changed(): number {
    return this.time('changed');
  }

  get born(): number {
    return this.time('modified');
  }

  private time(which: 'accessed' | 'modified' | 'changed'): number {
    const { dev, ino, mtimeMs } = this.stats;
    const times = this.files.machine.files.timesOf(
      BigInt(dev),
      BigInt(ino),
      BigInt(Math.floor(mtimeMs / 1e3)),
    );
    return Number(times[which].seconds) * 1e3 + Number(times[which].nanos) / 1e6;
  }
}

/** The content of a shared file. While it is open, it stays accessible even after an unlink. */
export class SharedContent implements FileContent {
  readonly isOwn = true;
  fd: number | null = null;
  private openCount = 0;
  private readonly files: SharedDisk;
  private readonly inode: SharedInode;

  constructor(files: SharedDisk, inode: SharedInode) {
    this.files = files;
    this.inode = inode;
  }

  get size(): number {
    return this.inode.stats.size;
  }

  open(): void {
    this.openCount++;
    this.fd ??= outside(() => openToRead(this.files.real(pathOf(this.inode))));
    this.files.opened.add(this);
  }

  close(): void {
    if (--this.openCount > 0) return;
    const { fd } = this;
    if (fd !== null) outside(() => closeSync(fd));
    this.fd = null;
    this.files.opened.delete(this);
  }

  /** Closes the file regardless of its reference count. */
  end(): void {
    this.openCount = 1;
    this.close();
  }

  read(out: Uint8Array, at: number): number {
    const isOpen = this.fd !== null;
    if (!isOpen) this.open();
    const { fd } = this;
    try {
      if (fd === null) throw new FileError('EACCES');
      return outside(() => (out.length === 0 ? 0 : readSync(fd, out, 0, out.length, at)));
    } finally {
      if (!isOpen) this.close();
    }
  }

  copy(at: number, length: number): Uint8Array {
    const count = Math.min(length, this.size - at);
    if (count <= 0) return NO_BYTES;
    const bytes = new Uint8Array(count);
    return bytes.subarray(0, this.read(bytes, at));
  }

  write(bytes: Uint8Array, at: number): void {
    this.change((path) => this.files.machine.disk.write(path, Buffer.from(bytes), at));
  }

  /** Returns no real undo function, because the disk's journal undoes the change. */
  resize(size: number): () => void {
    this.change((path) => this.files.machine.disk.resize(path, size));
    return () => {};
  }

  private change(make: (path: string) => void): void {
    const { files, inode, fd } = this;
    outside(() => make(fd === null ? files.real(pathOf(inode)) : `/proc/self/fd/${fd}`));
    files.machine.files.times.modified(inode.stats);
    files.noteChange(pathOf(inode), IN_MODIFY);
  }
}

/** Returns null for a write-only file. */
function openToRead(path: string): number | null {
  try {
    return openSync(path, 'r');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EACCES') return null;
    throw error;
  }
}
