import { join } from 'node:path/posix';
import type { SpaceCall } from '../../../core/faults/durability.ts';
import { resizeBytes, writeBytes } from '../../../core/faults/file-bytes.ts';
import type { Stamp } from '../../../core/faults/storage/dirty-file.ts';
import { notify } from '../../../core/faults/storage/disk-event.ts';
import type { NameChange } from '../../../core/faults/storage/journal.ts';
import { inputsOf } from '../../servers/run-inputs.ts';
import { FileError } from './file-error.ts';
import { contentOf } from './file-trace.ts';
import { GeneratedText } from './generated-text.ts';
import type { HostEntry, HostFolder } from './host-folder.ts';
import {
  type Attributes,
  CHARACTER_DEVICE,
  type Device,
  DIRECTORY,
  type FileContent,
  type Inode,
  isDirectory,
  type Naming,
  namesIn,
  pathOf,
  placeName,
  REGULAR,
  SYMLINK,
} from './inode.ts';
import { MemoryDisk, type MemoryDiskOptions } from './memory-disk.ts';
import { Pages } from './pages.ts';
import { requirePermission, USER, WRITE } from './permissions.ts';
import { type ProgramPaths, pathsOf } from './program-paths.ts';
import { Watchers } from './watchers.ts';

export interface FileSystemOptions extends MemoryDiskOptions {
  /** The machine's wall clock in ms since the epoch, used for file timestamps. */
  wallClock(): number;
  /** The simulation. Each real file that is read is recorded as one of its inputs. */
  readonly run?: object | undefined;
  readonly host?: string;
}

/** The content of a new inode. Its type determines which field is used. */
interface Content {
  readonly data?: FileContent;
  readonly target?: string;
  readonly device?: Device | null;
}

/**
 * Infers which system call makes these directory changes, so that a full disk can reject it. Returns null for a removal.
 * `before` holds the inodes that the entries currently point to.
 */
function spaceCallOf([from, to]: readonly Naming[], before: readonly (Inode | null)[]): SpaceCall | null {
  if (to !== undefined) return before[1] === null ? 'rename' : 'replace';
  if (!from?.inode) return null;
  return isDirectory(from.inode) ? 'mkdir' : from.inode.links > 0 ? 'link' : 'create';
}

/** The inode number of synthetic directories and devices. All other inode numbers are higher. */
const SYNTHETIC_INODE = 1;

/** Inode numbers of mounted files start here, above the numbers of the files that programs create. */
const FIRST_MOUNTED_INODE = 2 ** 29;
const FNV_PRIME = 0x01000193;

/** Programs do not see Momus's store. It does not exist during a project's first run, so showing it would make later runs differ. */
const STORE = '.momus';

/**
 * The file system of a simulated machine. It outlives processes, and a power loss discards unsynced changes (see
 * `MemoryDisk`). This class has the primitive operations; the system calls built on them are in `names.ts`,
 * `attributes.ts` and `open-file.ts`. Reads do not update timestamps (`noatime`).
 */
export class FileSystem extends MemoryDisk<FileSystemOptions> {
  readonly root: Inode;
  readonly paths: ProgramPaths;
  readonly watchers = new Watchers();
  /** The inodes at which `folders` are mounted. */
  readonly mounts = new Set<Inode>();
  /** The names that programs have created, renamed or removed, by directory. */
  readonly renamedIn = new WeakMap<Inode, Set<string>>();
  /** The time of the last change to the contents of a file. */
  lastWrite = Number.NEGATIVE_INFINITY;
  /** Called with the path of each name or file that changes. */
  onChange: ((path: string) => void) | undefined;
  private nextId = 2;

  constructor(options: FileSystemOptions) {
    super(options);
    this.root = this.newInode(DIRECTORY | 0o755);
    this.root.links = 1;
    this.paths = pathsOf(options.run);
    if (this.paths.view !== null) this.root.redirect = (path) => this.paths.redirect(path);
  }

  /** Creates an unlinked directory, regular file, symbolic link or device. */
  newInode(
    mode: number,
    { data = new Pages(), target = '', device = null }: Content = {},
    id = this.nextId++,
  ): Inode {
    const now = this.options.wallClock();
    const type = mode & ~0o7777;
    return {
      id,
      mode,
      uid: USER,
      gid: USER,
      links: 0,
      parent: null,
      name: '',
      accessed: now,
      modified: now,
      changed: now,
      born: now,
      names: type === DIRECTORY ? new Map() : null,
      data: type === REGULAR ? data : null,
      target: type === SYMLINK ? target : null,
      device,
    };
  }

  /** Mounts a directory of the real disk at `at`. Its contents count as synced, and changes to them stay in memory. */
  mount(folder: HostFolder, at = this.paths.seen(folder.path)): void {
    const isFixed = this.paths.view !== null && at !== folder.path;
    for (const { path, target } of isFixed ? [] : folder.links)
      this.placeAt(path, () => this.newInode(SYMLINK | 0o777, { target }));
    const createInode = (name: string) => {
      const entry: HostEntry = { name, kind: 'directory', executable: true, size: 0, target: null };
      const inode = this.hostInode(folder, folder.path, entry, this.mountedId(0, at));
      this.folders.push(folder);
      this.mounts.add(inode);
      return inode;
    };
    this.placeAt(at, createInode, isFixed);
  }

  /**
   * Adds a directory of synthetic files. `texts` maps each file's path to a function that generates its text, until a
   * program changes the file. The files are created on first access, and the directory has a reserved inode number, so
   * adding it does not change the numbers of other files.
   */
  show(folder: string, texts: Readonly<Record<string, () => string>>): void {
    this.placeAt(folder, () => {
      const directory = this.newInode(DIRECTORY | 0o755, {}, SYNTHETIC_INODE);
      directory.names = () => {
        directory.names = new Map();
        for (const [path, generate] of Object.entries(texts))
          this.placeAt(path, () => this.newInode(REGULAR | 0o644, { data: new GeneratedText(generate) }));
        return directory.names;
      };
      return directory;
    });
  }

  /** Adds a device. Like `show`, it does not change the inode numbers of other files. */
  showDevice(path: string, device: Device): void {
    this.placeAt(path, () => this.newInode(CHARACTER_DEVICE | 0o666, { device }, SYNTHETIC_INODE));
  }

  /** Changes directory entries atomically: a power loss keeps all of these changes or none. */
  rename(namings: readonly Naming[]): void {
    for (const { directory } of namings) requirePermission(directory, WRITE);
    const before = namings.map(({ directory, name }) => namesIn(directory).get(name) ?? null);
    const call = spaceCallOf(namings, before);
    if (call !== null && (this.outer ?? this.space).callFails(call)) throw new FileError('ENOSPC');
    this.traceNames(namings);
    const stamp = this.stamp();
    if (this.outer === null) this.applyNamings(stamp, namings, call === 'create' || call === 'mkdir');
    else this.outer.rename(namings);
    for (const [i, { directory, name, inode }] of namings.entries()) {
      const old = before[i]!;
      this.renamedIn.set(directory, (this.renamedIn.get(directory) ?? new Set<string>()).add(name));
      const isMoved = namings.some((other) => other.inode === old);
      if (old !== null && !isMoved) this.watchers.notifyRemoved(old);
      this.watchers.notifyName(directory, name);
      this.onChange?.(join(pathOf(directory), name));
      if (old !== null && inode !== null) this.unsynced.startWriteBack(inode, 'replace', stamp.time);
      if (this.outer === null && old?.data && old.links === 0) this.space.removed(old, old.data.size);
    }
    const [from, to] = namings;
    if (from?.inode === null && to?.inode) this.watchers.notifyMoved(to.inode);
    if (this.outer !== null || from === undefined) return;
    notify(this.observers, () => {
      const file = this.nameOf(from.directory, from.name);
      if (to !== undefined) return { call: 'rename', file, to: this.nameOf(to.directory, to.name) };
      return { call: from.inode === null ? 'remove' : 'create', file };
    });
  }

  setAttributes(inode: Inode, change: Partial<Attributes>): void {
    if (this.outer !== null) {
      this.outer.setAttributes(inode, change);
      this.watchers.notify(inode, 'change');
      return;
    }
    const { mode, uid, gid, accessed, modified } = inode;
    const undo = () => Object.assign(inode, { mode, uid, gid, accessed, modified });
    this.unsynced.addName(this.stamp(), { folder: null, files: [inode], undo });
    Object.assign(inode, change);
    inode.changed = this.options.wallClock();
    this.watchers.notify(inode, 'change');
  }

  /**
   * Returns the number of bytes written, which is short if the disk fills up. Throws ENOSPC or EIO if the disk is full
   * or fails.
   */
  write(inode: Inode, requested: Uint8Array, at: number): number {
    if (requested.length === 0) return 0;
    const bytes = this.policy.full
      ? requested.subarray(0, this.admit(inode, at, requested.length))
      : requested;
    if (bytes.length === 0) throw new FileError('ENOSPC');
    if (this.policy.eio > 0 && this.options.random.chance(this.policy.eio)) throw new FileError('EIO');
    if (this.outer === null) this.unsynced.addData(this.stamp(), inode, writeBytes(inode.data!, bytes, at));
    else inode.data!.write(bytes, at);
    this.touch(inode);
    this.options.onEvent?.({ what: 'disk', call: 'write', file: this.nameOf(inode), data: contentOf(bytes) });
    if (this.outer === null)
      notify(this.observers, () => ({ call: 'write', file: this.nameOf(inode), at, bytes }));
    return bytes.length;
  }

  resize(inode: Inode, size: number): void {
    if (size > inode.data!.size && (this.outer ?? this.space).callFails('grow'))
      throw new FileError('ENOSPC');
    if (this.outer !== null) inode.data!.resize(size);
    else if (size !== inode.data!.size) {
      this.unsynced.zeroTail(inode, inode.data!, size, this.options.now());
      const stamp = this.stamp();
      const shrinks = size < inode.data!.size;
      this.unsynced.addData(stamp, inode, resizeBytes(inode.data!, size));
      if (shrinks) this.unsynced.journalTruncation(inode, stamp);
      notify(this.observers, () => ({ call: 'truncate', file: this.nameOf(inode), size }));
    }
    this.touch(inode);
  }

  /** Adds a rename or removal to the run's trace. A new file appears in the trace when it is written. */
  private traceNames([from, to]: readonly Naming[]): void {
    if (this.options.onEvent === undefined || from === undefined || from.inode !== null) return;
    const file = this.nameOf(from.directory, from.name);
    const data = to === undefined ? undefined : this.nameOf(to.directory, to.name);
    this.options.onEvent({
      what: 'disk',
      file,
      ...(data === undefined ? { call: 'remove' } : { call: 'rename', data }),
    });
  }

  /** Returns how many bytes of a write fit on the disk. */
  private admit(inode: Inode, at: number, length: number): number {
    return this.outer?.admit(inode, at, length) ?? this.space.admit(inode, inode.data!.size, at, length);
  }

  /** Applies directory changes and records them as unsynced. Some file systems journal a move between directories as two changes. */
  private applyNamings(stamp: Stamp, namings: readonly Naming[], creates: boolean): void {
    const [from, to] = namings;
    const movesFile = to?.inode && !isDirectory(to.inode) && to.directory !== from!.directory;
    if (movesFile && this.unsynced.rules.splitsMoves) {
      this.applyNaming(stamp, to, {});
      this.applyNaming(this.stamp(), from!, { follows: stamp.number });
    } else for (const naming of namings) this.applyNaming(stamp, naming, { creates });
  }

  private applyNaming(
    stamp: Stamp,
    { directory, name, inode }: Naming,
    role: Pick<NameChange<Inode>, 'creates' | 'follows'>,
  ): void {
    const before = placeName(directory, name, inode);
    const now = this.options.wallClock();
    directory.modified = directory.changed = now;
    for (const affected of [before, inode]) if (affected !== null) affected.changed = now;
    const named = inode ?? before;
    this.unsynced.addName(stamp, {
      folder: directory,
      ...role,
      name,
      path: () => this.nameOf(directory, name),
      files: [before, inode].filter((affected) => affected !== null),
      movedFolder: named !== null && isDirectory(named) ? named : null,
      undo: () => placeName(directory, name, before),
    });
  }

  private stamp(): Stamp {
    return this.unsynced.stamp(this.options.now());
  }

  /** Updates a file's timestamps after a change to its contents, and notifies its watchers. */
  private touch(inode: Inode): void {
    this.lastWrite = this.options.now();
    this.onChange?.(pathOf(inode));
    if (this.outer === null) inode.modified = inode.changed = this.options.wallClock();
    this.watchers.notify(inode, 'change');
  }

  /** Creates an inode and its parent directories, unless the path exists. The new entries count as synced. */
  private placeAt(path: string, createInode: (name: string) => Inode, isMount = false): void {
    let directory = this.root;
    const parts = path.split('/').filter((part) => part !== '');
    const last = parts.pop();
    if (last === undefined)
      throw new Error('the root of the real disk can’t be shown to programs; name a folder');
    for (const name of parts) {
      const existing = namesIn(directory).get(name);
      if (existing !== undefined && !isDirectory(existing)) throw new FileError('ENOTDIR');
      const id = isMount ? this.mountedId(directory.id, name) : undefined;
      directory = existing ?? this.addDurableEntry(directory, name, this.newInode(DIRECTORY | 0o755, {}, id));
    }
    if (!namesIn(directory).has(last)) this.addDurableEntry(directory, last, createInode(last));
  }

  /** Adds a directory entry that counts as synced, so a power loss cannot undo it. */
  private addDurableEntry(directory: Inode, name: string, inode: Inode): Inode {
    namesIn(directory).set(name, inode);
    return Object.assign(inode, { parent: directory, name, links: 1 });
  }

  /**
   * Returns the inode number of a mounted file. It is a hash of the file's name and its directory's number, so it does
   * not depend on which other files are installed. Returns undefined if programs see real paths; files are then numbered
   * consecutively.
   */
  private mountedId(directory: number, name: string): number | undefined {
    if (this.paths.view === null) return undefined;
    let hash = directory;
    for (let i = 0; i < name.length; i++) hash = Math.imul(hash ^ name.charCodeAt(i), FNV_PRIME);
    return FIRST_MOUNTED_INODE + (hash >>> 3);
  }

  /** Creates the inode for an entry of the real disk. File contents and directory listings are loaded on first use. */
  private hostInode(folder: HostFolder, path: string, entry: HostEntry, id: number | undefined): Inode {
    const { kind, executable, size, target } = entry;
    const mountPoint = kind === 'directory' && path !== folder.path ? this.paths.mountedAt(path) : undefined;
    if (kind === 'link' || mountPoint !== undefined)
      return this.newInode(
        SYMLINK | 0o777,
        { target: mountPoint ?? this.paths.linkTarget(path, target!) },
        id,
      );
    if (kind === 'file') {
      const data = new Pages(() => {
        if (this.options.run) inputsOf(this.options.run).noteRead(this.options.host ?? '', path, size);
        return folder.read(path);
      }, size);
      return this.newInode(REGULAR | (executable ? 0o755 : 0o644), { data }, id);
    }
    const directory = this.newInode(DIRECTORY | 0o755, {}, id);
    directory.names = () => {
      const names = new Map<string, Inode>();
      directory.names = names;
      for (const child of folder.list(path)) {
        const { name } = child;
        if (name === STORE && this.paths.view !== null) continue;
        const inode = this.hostInode(folder, `${path}/${name}`, child, this.mountedId(directory.id, name));
        this.addDurableEntry(directory, name, inode);
      }
      return names;
    };
    return directory;
  }
}
