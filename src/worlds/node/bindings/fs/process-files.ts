import { FileError } from '../../files/file-error.ts';
import type { FileSystem } from '../../files/file-system.ts';
import { isDirectory, isPipe, pathOf } from '../../files/inode.ts';
import { find } from '../../files/lookup.ts';
import { type OpenFile, open } from '../../files/open-file.ts';
import { SocketPairEnd } from '../../machine/socket-pair.ts';
import type { ThreadGroup } from '../../threads/thread-group.ts';
import type { Handle, Owner } from '../owner.ts';
import { errorFor } from './errors.ts';
import { initialDescriptors } from './initial-descriptors.ts';
import { bytesOfPath, pathOfBytes } from './names-as-text.ts';
import { ThreadPool } from './thread-pool.ts';

/** A path as Node's library passes it to its bindings: a string, or the bytes of a `Buffer`. */
export type PathArgument = string | Uint8Array;

const STDERR = 2;

/** The first descriptor available to a program. Real Node uses the lower ones for epoll, pipes and signals. */
const FIRST_DESCRIPTOR = 17;

/** The descriptor table of each process, shared by its threads. */
const descriptorsOf = new WeakMap<ThreadGroup, Map<number, OpenFile>>();

/** The open files and umask of a process, shared by all its bindings (see `filesOf`). */
export class ProcessFiles implements Handle {
  readonly owner: Owner;
  readonly pool: ThreadPool;
  umask = 0o22;
  /** Whether synchronous calls take time. */
  takesTime = true;
  /** The most recently opened descriptor. */
  lastOpened: number | null = null;
  /** The disk that `here` captured for the call in progress; null between calls. */
  private boundDisk: FileSystem | null = null;
  private readonly descriptors: Map<number, OpenFile>;

  constructor(owner: Owner) {
    this.owner = owner;
    this.pool = new ThreadPool(owner);
    owner.handles.add(this);
    const shared = descriptorsOf.get(owner.group);
    this.descriptors = shared ?? initialDescriptors(owner, this.disk);
    if (shared === undefined) descriptorsOf.set(owner.group, this.descriptors);
  }

  /** The disk of the machine on whose behalf the process is running. */
  get disk(): FileSystem {
    return this.boundDisk ?? this.owner.here.files;
  }

  /** Binds `act` to the current `disk`. By the time a pool thread runs `act`, the process may be acting for another machine. */
  here<T>(act: () => T): () => T {
    const { disk } = this;
    return () => {
      const previous = this.boundDisk;
      this.boundDisk = disk;
      try {
        return act();
      } finally {
        this.boundDisk = previous;
      }
    };
  }

  /** Runs `act` so that its file calls use no virtual time and no random numbers. */
  withoutVirtualTime<T>(act: () => T): T {
    const previous = this.takesTime;
    this.takesTime = false;
    try {
      return act();
    } finally {
      this.takesTime = previous;
    }
  }

  /**
   * Marks the boundary between two system calls of one Node function. Other events may happen here. Throws if a fault
   * kills the process.
   */
  nextCall(): void {
    if (!this.takesTime) return;
    const { owner, boundDisk } = this;
    this.boundDisk = null;
    const hasHostCrashed = owner.watchHostCrash?.();
    owner.wait();
    this.boundDisk = boundDisk;
    owner.kernel.called();
    if (!owner.alive) owner.exit(1);
    if (hasHostCrashed?.()) throw new FileError('EIO');
  }

  get keepsAlive(): boolean {
    return this.pool.pendingCalls > 0;
  }

  abandon(): void {
    if (this.owner.program.thread !== undefined) return;
    for (const file of this.descriptors.values()) file.close();
    this.descriptors.clear();
  }

  /** Whether a write to this descriptor is only log output, which takes no virtual time. */
  isFreeLogWrite(fd: unknown): boolean {
    const { device } = this.descriptors.get(fd as number)?.inode ?? {};
    return device?.isOutput === true && this.owner.clock.isFreeCall();
  }

  /** Returns the inter-process pipe that a descriptor refers to, or null if it refers to something else. */
  pipeAt(fd: number): SocketPairEnd | null {
    const end = this.owner.program.inherited?.get(fd);
    return end instanceof SocketPairEnd && isPipe(this.descriptors.get(fd)) ? end : null;
  }

  /**
   * Transfers a descriptor's pipe to a handle, which becomes responsible for closing it. As in libuv, the standard
   * streams stay open.
   */
  takePipe(fd: number): SocketPairEnd | null {
    const end = this.pipeAt(fd);
    if (fd <= STDERR) return end?.share() ?? null;
    if (end !== null) this.descriptors.delete(fd);
    return end;
  }

  /** Resolves a path against the working directory. */
  readonly absolute = (path: PathArgument): string => {
    const text = textOf(path);
    return text.startsWith('/') || text === '' ? text : `${this.owner.group.cwd}/${text}`;
  };

  /** Returns the canonical path of a directory. Throws a `FileError` if it does not exist. */
  folderAt(path: string): string {
    const directory = find(this.disk.root, this.absolute(path));
    if (!isDirectory(directory)) throw new FileError('ENOTDIR');
    return pathOf(directory);
  }

  /** Changes the working directory, as chdir(2) does. */
  changeFolder(path: string): void {
    const { owner } = this;
    try {
      owner.group.cwd = this.folderAt(path);
    } catch (error) {
      throw errorFor(owner, error, { syscall: 'chdir', path: owner.group.cwd, dest: path });
    }
  }

  /** Opens a file, and returns the lowest free descriptor for it. */
  open(path: PathArgument, flags: number, mode: number): number {
    const file = open(this.disk, this.absolute(path), flags, mode & ~this.umask);
    let fd = FIRST_DESCRIPTOR;
    while (this.descriptors.has(fd)) fd++;
    this.descriptors.set(fd, file);
    this.lastOpened = fd;
    return fd;
  }

  file(fd: number): OpenFile {
    const file = this.descriptors.get(fd);
    if (file === undefined) throw new FileError('EBADF');
    return file;
  }

  close(fd: number): void {
    this.file(fd).close();
    this.descriptors.delete(fd);
  }
}

const filesByOwner = new WeakMap<Owner, ProcessFiles>();

/** Returns a process's open files, creating the table on first use. */
export function filesOf(owner: Owner): ProcessFiles {
  let files = filesByOwner.get(owner);
  if (files === undefined) filesByOwner.set(owner, (files = new ProcessFiles(owner)));
  return files;
}

export function textOf(path: PathArgument): string {
  return typeof path === 'string' ? path : pathOfBytes(path);
}

/** Converts a name or path to the encoding that the program requested. */
export function encoded({ realm }: Owner, text: string, encoding?: string | null): unknown {
  if (encoding === 'buffer') return realm.requireBuiltin!('buffer').Buffer.from(bytesOfPath(text));
  if (encoding == null || encoding === 'utf8' || encoding === 'utf-8') return text;
  return bytesOfPath(text).toString(encoding as BufferEncoding);
}
