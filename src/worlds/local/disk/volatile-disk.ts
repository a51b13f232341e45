import { join } from 'node:path';
import { type DiskPolicy, HEALTHY_DISK } from '../../../core/faults/disk.ts';
import { DURABILITY, type FileSystemKind, type SpaceCall } from '../../../core/faults/durability.ts';
import type { Corruption, UnsyncedFate } from '../../../core/faults/fault.ts';
import { type DataChange, resizeBytes, writeBytes } from '../../../core/faults/file-bytes.ts';
import { type Damage, matchesFile } from '../../../core/faults/storage/corruption.ts';
import type { Stamp } from '../../../core/faults/storage/dirty-file.ts';
import { DiskSpace } from '../../../core/faults/storage/disk-space.ts';
import type { NameChange } from '../../../core/faults/storage/journal.ts';
import { type PowerLoss, UnsyncedChanges } from '../../../core/faults/unsynced-changes.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { FileData } from './file-data.ts';
import { FileSystemError } from './fuse.ts';
import { type Inode, isDirectory, S_IFDIR, S_IFMT, S_IFREG, timeNow } from './inode.ts';

/** The part of a disk's policy that is carried out here. The session delays syncs. */
export type DiskFaults = Pick<DiskPolicy, 'eio' | 'full'>;

/** Outcome of a power loss, and how much the disk was in use. */
export interface DiskPowerLoss extends PowerLoss {
  /** Changes since the run began, or since the power loss before this one: without any, the disk was not in use. */
  readonly changes: number;
}

/** Addition or removal of a name in a directory. */
interface EntryChange {
  readonly kind: 'add' | 'remove';
  readonly directory: Inode;
  readonly name: string;
  readonly inode: Inode;
}

/** Attributes that programs set, and that a power loss may take back. */
export type Owned = Pick<Inode, 'mode' | 'uid' | 'gid' | 'atime' | 'mtime'>;

/**
 * A disk whose unsynced changes a power loss can undo (`UnsyncedChanges`). Nothing becomes safe by itself as time goes by, so
 * that a server which relies on more than fsync promises fails soon.
 */
export class VolatileDisk {
  readonly root: Inode;
  /** Inodes that a name, the kernel, a program or an unsynced change still refers to. */
  readonly inodes = new Map<number, Inode>();
  private readonly random: RandomStream;
  private readonly objects: string;
  private readonly unsynced: UnsyncedChanges<Inode>;
  /** The path that each file or directory got last. */
  private readonly names = new WeakMap<Inode, { readonly directory: Inode; readonly name: string }>();
  private readonly space: DiskSpace<Inode>;
  private currentFaults: DiskFaults = HEALTHY_DISK;
  private changesBefore = 0;
  private nextId = 1;

  /** `objects`: an empty directory in which the bytes of files are kept. */
  constructor(objects: string, random: RandomStream, fileSystem: FileSystemKind = 'ext4') {
    // The real kernel keeps its cached pages after a failed sync, so old data reappears only after a power loss.
    const rules = {
      ...DURABILITY[fileSystem],
      journalEvery: Infinity,
      dataAfter: Infinity,
      revertsOnError: false,
    };
    this.space = new DiskSpace(rules.space, random);
    this.unsynced = new UnsyncedChanges({ rules, space: this.space, nameOf: (inode) => this.pathOf(inode) });
    this.objects = objects;
    this.random = random;
    this.root = this.newInode(S_IFDIR | 0o755, 0, 0);
    this.root.links = 1;
    this.root.parent = this.root;
  }

  get faults(): DiskFaults {
    return this.currentFaults;
  }

  set faults(faults: DiskFaults) {
    this.currentFaults = faults;
    this.space.setFull(faults.full);
  }

  /** How many changes have been made so far: what a sync that begins now makes safe. */
  get now(): number {
    return this.unsynced.latest;
  }

  /** Makes a file, directory, socket or pipe, by its mode, or a symbolic link with its target. It has no name yet. */
  newInode(mode: number, uid: number, gid: number, rdev = 0, target: string | null = null): Inode {
    const id = this.nextId++;
    const now = timeNow();
    const type = mode & S_IFMT;
    const inode: Inode = {
      id,
      mode,
      uid,
      gid,
      rdev,
      target,
      atime: now,
      mtime: now,
      ctime: now,
      links: 0,
      parent: null,
      unsynced: 0,
      lookups: 0,
      entries: type === S_IFDIR ? new Map() : null,
      data: type === S_IFREG ? new FileData(join(this.objects, String(id))) : null,
    };
    this.inodes.set(id, inode);
    return inode;
  }

  /** Changes names together: after a power loss either all of these changes are there or none. */
  rename(changes: readonly EntryChange[]): void {
    const call = spaceCallOf(changes);
    if (call !== null && this.space.refuses(call)) {
      for (const { inode } of changes) this.forgetUnreachable(inode);
      throw new FileSystemError('ENOSPC');
    }
    const stamp = this.unsynced.stamp();
    for (const change of changes) {
      const { kind, directory, name, inode } = change;
      setEntry(change, kind === 'add');
      if (kind === 'add') this.names.set(inode, { directory, name });
      this.addName(stamp, inode, {
        folder: directory,
        name,
        creates: call === 'create' || call === 'mkdir',
        movedFolder: isDirectory(inode) ? inode : null,
        path: () => join(this.pathOf(directory), name),
        undo: () => {
          setEntry(change, kind !== 'add');
          if (kind !== 'add') this.names.set(inode, { directory, name });
        },
      });
      directory.mtime = directory.ctime = inode.ctime = timeNow();
    }
    for (const { inode } of changes) {
      if (inode.links === 0 && inode.data !== null) this.space.removed(inode, inode.data.size);
      this.forgetUnreachable(inode);
    }
  }

  setAttributes(inode: Inode, change: Partial<Owned>): void {
    const { mode, uid, gid, atime, mtime } = inode;
    const undo = () => Object.assign(inode, { mode, uid, gid, atime, mtime });
    this.addName(this.unsynced.stamp(), inode, { folder: null, undo });
    Object.assign(inode, change, { ctime: timeNow() });
  }

  /** Returns the number of bytes that fit. Throws a `FileSystemError` when the disk is full or fails. */
  write(inode: Inode, bytes: Buffer, at: number): number {
    const fitting = this.space.admit(inode, inode.data!.size, at, bytes.length);
    if (this.space.fails(bytes.length, fitting)) throw new FileSystemError('ENOSPC');
    if (this.fails()) throw new FileSystemError('EIO');
    this.addData(inode, writeBytes(inode.data!, bytes.subarray(0, fitting), at));
    return fitting;
  }

  /** Reserves blocks, as `fallocate` does. Throws a `FileSystemError` if the disk is full. */
  allocate(inode: Inode, at: number, length: number): void {
    if (!this.space.allocate(inode, inode.data!.size, at, length)) throw new FileSystemError('ENOSPC');
  }

  /** Zeroes a range and frees its whole blocks. */
  punch(inode: Inode, at: number, length: number): void {
    const { size } = inode.data!;
    if (at < size)
      this.addData(inode, writeBytes(inode.data!, Buffer.alloc(Math.min(length, size - at)), at));
    this.space.punched(inode, size, at, length);
  }

  resize(inode: Inode, size: number): void {
    if (size === inode.data!.size) return;
    this.addData(inode, resizeBytes(inode.data!, size));
  }

  /** Draws whether the next write or sync fails. */
  fails(): boolean {
    return this.faults.eio > 0 && this.random.chance(this.faults.eio);
  }

  /** A sync of a file or directory that began at `upTo` is over. */
  sync(inode: Inode, upTo: number, dataOnly: boolean): void {
    this.unsynced.sync(inode, {
      upTo,
      dataOnly: dataOnly && !isDirectory(inode),
      isDirectory: isDirectory(inode),
    });
  }

  /** Such a sync has failed, and drops the data. */
  failSync(inode: Inode, upTo: number): void {
    this.unsynced.failSync(inode, { upTo, dataOnly: false }, this.random);
  }

  /** Throws a `FileSystemError` if one of these bytes is in a bad block. */
  requireReadable(inode: Inode, at: number, length: number): void {
    if (this.unsynced.firstUnreadable(inode, at, length) !== null) throw new FileSystemError('EIO');
  }

  /** Makes all changes so far safe, which were the set-up of the run, and no longer counts them. */
  beginRun(): void {
    this.unsynced.syncAll();
    this.changesBefore = this.now;
  }

  /** Undoes what a power loss takes. No program may have a file open. */
  losePower(fate: UnsyncedFate): DiskPowerLoss {
    const loss = this.unsynced.losePower(fate, this.random);
    for (const inode of [...this.inodes.values()]) {
      inode.lookups = 0;
      if (inode.data !== null) inode.data.handles = 0;
      inode.data?.close();
      this.forgetUnreachable(inode);
    }
    const changes = this.now - this.changesBefore;
    this.changesBefore = this.now;
    return { ...loss, changes };
  }

  /** Damages a file that matches the pattern; null if there is none. */
  corrupt(how: Corruption | 'bit-flip', pattern: string): (Damage & { readonly inode: Inode }) | null {
    const files = this.files()
      .filter(({ file }) => matchesFile(file, pattern))
      .map(({ file, inode }) => ({ file, id: inode, open: () => inode.data! }));
    const damage = this.unsynced.corrupt(how, files, this.random);
    return damage && { ...damage, inode: files.find(({ file }) => file === damage.file)!.id };
  }

  /** Removes an inode to which no name, no kernel, no program and no unsynced change refers. */
  forgetUnreachable(inode: Inode): void {
    if (inode.links > 0 || inode.unsynced > 0 || inode.lookups > 0) return;
    if (inode.data !== null && inode.data.handles > 0) return;
    this.inodes.delete(inode.id);
    if (inode.data === null) return;
    this.unsynced.forgetData(inode);
    this.space.forget(inode);
    inode.data.remove();
  }

  /** Every regular file with one of its paths, in the order of the paths. */
  files(): { readonly file: string; readonly inode: Inode }[] {
    const found: { file: string; inode: Inode }[] = [];
    const walk = (directory: Inode, path: string): void => {
      for (const [name, inode] of directory.entries!) {
        if (isDirectory(inode)) walk(inode, `${path}${name}/`);
        else if (inode.data !== null) found.push({ file: path + name, inode });
      }
    };
    walk(this.root, '');
    return found.sort((a, b) => (a.file < b.file ? -1 : 1));
  }

  private addData(inode: Inode, change: DataChange): void {
    inode.mtime = inode.ctime = timeNow();
    this.unsynced.addData(this.unsynced.stamp(), inode, change);
  }

  private pathOf(inode: Inode): string {
    const entry = this.names.get(inode);
    return entry === undefined ? '' : join(this.pathOf(entry.directory), entry.name);
  }

  private addName(stamp: Stamp, inode: Inode, change: Omit<NameChange<Inode>, 'files'>): void {
    inode.unsynced++;
    this.unsynced.addName(stamp, {
      ...change,
      files: [inode],
      undo() {
        inode.unsynced--;
        change.undo();
      },
      committed: () => {
        inode.unsynced--;
        this.forgetUnreachable(inode);
      },
    });
  }
}

/** The kind of call that makes these changes; null for a removal. */
function spaceCallOf(changes: readonly EntryChange[]): SpaceCall | null {
  const { kind, inode } = changes[0]!;
  if (changes.length > 1) return changes.length === 2 ? 'rename' : 'replace';
  if (kind === 'remove') return null;
  return isDirectory(inode) ? 'mkdir' : inode.links > 0 ? 'link' : 'create';
}

/** Adds or removes a name. */
function setEntry({ directory, name, inode }: EntryChange, isThere: boolean): void {
  if (isThere) {
    directory.entries!.set(name, inode);
    inode.links++;
    if (isDirectory(inode)) inode.parent = directory;
  } else {
    directory.entries!.delete(name);
    inode.links--;
  }
}
