import { join } from 'node:path';
import type { Revisit } from '../../../../histories/revisit-events.ts';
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
import { Revisits } from './revisits.ts';

/** The disk faults implemented here. Slow syncs are implemented by `Session`. */
export type DiskFaults = Pick<DiskPolicy, 'eio' | 'full'>;

/** The outcome of a power loss, with a measure of disk activity. */
export interface DiskPowerLoss extends PowerLoss {
  /** The number of files that programs have written since the workload began. */
  readonly writtenFiles: number;
}

/** Addition or removal of a name in a directory. */
interface EntryChange {
  readonly kind: 'add' | 'remove';
  readonly directory: Inode;
  readonly name: string;
  readonly inode: Inode;
}

/** Attributes that programs can set and a power loss can revert. */
export type SettableAttributes = Pick<Inode, 'mode' | 'uid' | 'gid' | 'atime' | 'mtime'>;

/**
 * A disk whose unsynced changes a power loss can undo (see `UnsyncedChanges`). Changes never become durable with time
 * alone, so a server that relies on more than fsync guarantees fails quickly.
 */
export class VolatileDisk {
  readonly root: Inode;
  /** Inodes that a name, the kernel, a program or an unsynced change still refers to. */
  readonly inodes = new Map<number, Inode>();
  readonly revisits: Revisits;
  private readonly random: RandomStream;
  private readonly objects: string;
  private readonly unsynced: UnsyncedChanges<Inode>;
  /** The most recent directory entry of each inode. */
  private readonly names = new WeakMap<Inode, { readonly directory: Inode; readonly name: string }>();
  private readonly space: DiskSpace<Inode>;
  private currentFaults: DiskFaults = HEALTHY_DISK;
  private written = new WeakSet<Inode>();
  private nextId = 1;

  /** `objects` is an empty directory for the files' contents. */
  constructor(
    objects: string,
    random: RandomStream,
    fileSystem: FileSystemKind = 'ext4',
    onRevisit: (revisit: Revisit) => void = () => {},
  ) {
    // `revertsOnError` is off because the real kernel keeps its cached pages after a failed sync. Old data reappears
    // only after a power loss.
    const rules = {
      ...DURABILITY[fileSystem],
      journalEvery: Infinity,
      dataAfter: Infinity,
      revertsOnError: false,
    };
    this.space = new DiskSpace(rules.space, random);
    this.unsynced = new UnsyncedChanges({ rules, space: this.space, nameOf: (inode) => this.pathOf(inode) });
    this.revisits = new Revisits(onRevisit);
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

  /** Sequence number of the latest change. A sync that begins now covers the changes up to this number. */
  get now(): number {
    return this.unsynced.latest;
  }

  /** Creates an unlinked inode of the type given by `mode`. `target` is for symbolic links. */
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

  /** Adds and removes directory entries atomically: a power loss keeps all of these changes or none. */
  rename(changes: readonly EntryChange[]): void {
    const call = spaceCallOf(changes);
    if (call !== null && this.space.callFails(call)) {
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

  setAttributes(inode: Inode, change: Partial<SettableAttributes>): void {
    const { mode, uid, gid, atime, mtime } = inode;
    const undo = () => Object.assign(inode, { mode, uid, gid, atime, mtime });
    this.addName(this.unsynced.stamp(), inode, { folder: null, undo });
    Object.assign(inode, change, { ctime: timeNow() });
  }

  /**
   * Writes as many bytes as fit, and returns their number. Throws a `FileSystemError` if the disk is full or an I/O
   * error is injected.
   */
  write(inode: Inode, bytes: Buffer, at: number): number {
    const fittingBytes = this.space.admit(inode, inode.data!.size, at, bytes.length);
    if (this.space.writeFails(bytes.length, fittingBytes)) throw new FileSystemError('ENOSPC');
    if (this.fails()) throw new FileSystemError('EIO');
    this.addData(inode, writeBytes(inode.data!, bytes.subarray(0, fittingBytes), at));
    return fittingBytes;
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

  /** Decides at random whether the next write or sync fails. */
  fails(): boolean {
    return this.faults.eio > 0 && this.random.chance(this.faults.eio);
  }

  /** Completes a sync of a file or directory that began at sequence number `upTo`. */
  sync(inode: Inode, upTo: number, dataOnly: boolean): void {
    this.unsynced.sync(inode, { upTo, dataOnly, isDirectory: isDirectory(inode) });
  }

  /** Fails a sync that began at `upTo`, dropping its data. */
  failSync(inode: Inode, upTo: number): void {
    this.unsynced.failSync(inode, { upTo, dataOnly: false }, this.random);
  }

  /** Throws a `FileSystemError` if one of these bytes is in a bad block. */
  requireReadable(inode: Inode, at: number, length: number): void {
    if (this.unsynced.firstUnreadable(inode, at, length) !== null) throw new FileSystemError('EIO');
  }

  /** Ends a setup, whose files do not count as written. With `isDurable`, no power loss undoes it. */
  endSetup(isDurable: boolean): void {
    if (isDurable) this.unsynced.syncAll();
    this.written = new WeakSet();
  }

  /** Applies a power loss to the unsynced changes. No program may have a file open. */
  losePower(fate: UnsyncedFate): DiskPowerLoss {
    const written = this.files().flatMap(({ file, inode }) => (this.written.has(inode) ? file : []));
    this.revisits.add(written);
    const loss = this.unsynced.losePower(fate, this.random);
    for (const inode of [...this.inodes.values()]) {
      inode.lookups = 0;
      if (inode.data !== null) inode.data.handles = 0;
      inode.data?.close();
      this.forgetUnreachable(inode);
    }
    return { ...loss, writtenFiles: written.length };
  }

  /** Corrupts a file that matches the pattern. Returns null if none matches. */
  corrupt(how: Corruption | 'bit-flip', pattern: string): (Damage & { readonly inode: Inode }) | null {
    const files = this.files()
      .filter(({ file }) => matchesFile(file, pattern))
      .map(({ file, inode }) => ({ file, id: inode, open: () => inode.data! }));
    const damage = this.unsynced.corrupt(how, files, this.random);
    return damage && { ...damage, inode: files.find(({ file }) => file === damage.file)!.id };
  }

  /** Frees an inode unless a link, the kernel, an open handle or an unsynced change refers to it. */
  forgetUnreachable(inode: Inode): void {
    if (inode.links > 0 || inode.unsynced > 0 || inode.lookups > 0) return;
    if (inode.data !== null && inode.data.handles > 0) return;
    this.inodes.delete(inode.id);
    if (inode.data === null) return;
    this.unsynced.forgetData(inode);
    this.space.forget(inode);
    inode.data.remove();
  }

  /** Lists the regular files, sorted by path. */
  files(): { readonly file: string; readonly inode: Inode }[] {
    const files: { file: string; inode: Inode }[] = [];
    const walk = (directory: Inode, path: string): void => {
      for (const [name, inode] of directory.entries!) {
        if (isDirectory(inode)) walk(inode, `${path}${name}/`);
        else if (inode.data !== null) files.push({ file: path + name, inode });
      }
    };
    walk(this.root, '');
    return files.sort((a, b) => (a.file < b.file ? -1 : 1));
  }

  private addData(inode: Inode, change: DataChange): void {
    inode.mtime = inode.ctime = timeNow();
    this.written.add(inode);
    this.unsynced.addData(this.unsynced.stamp(), inode, change);
  }

  pathOf(inode: Inode): string {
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

/** Infers the system call that made these changes. Returns null for a removal. */
function spaceCallOf(changes: readonly EntryChange[]): SpaceCall | null {
  const { kind, inode } = changes[0]!;
  if (changes.length > 1) return changes.length === 2 ? 'rename' : 'replace';
  if (kind === 'remove') return null;
  return isDirectory(inode) ? 'mkdir' : inode.links > 0 ? 'link' : 'create';
}

/** Adds or removes a name. */
function setEntry({ directory, name, inode }: EntryChange, isPresent: boolean): void {
  if (isPresent) {
    directory.entries!.set(name, inode);
    inode.links++;
    if (isDirectory(inode)) inode.parent = directory;
  } else {
    directory.entries!.delete(name);
    inode.links--;
  }
}
