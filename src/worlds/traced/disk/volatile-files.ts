import { lstatSync, mkdirSync, type Stats, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { outside } from '../../../core/determinism/thread-state.ts';
import type { SpaceCall } from '../../../core/faults/durability.ts';
import { resizeBytes, writeBytes } from '../../../core/faults/file-bytes.ts';
import type { Stamp } from '../../../core/faults/storage/dirty-file.ts';
import { type ByteRange, notify } from '../../../core/faults/storage/disk-event.ts';
import type { SyncScope } from '../../../core/faults/unsynced-changes.ts';
import { resolvedPath, tryLstat, tryStat } from './real-files.ts';
import { TrackedDisk, type VolatileFilesOptions } from './tracked-disk.ts';
import { idOf, inodeOf, VolatileNames } from './volatile-names.ts';

/** Reports whether the real system call that changes a directory entry succeeded. */
export type FinishChange = (succeeded: boolean) => void;

const IGNORE_RESULT: FinishChange = () => {};

/** With more mapped files than this, the disk checks which of them are still mapped. */
const MIN_MAPPED_LIMIT = 64;

/** Records the file operations of traced programs in the disk model, so that a power loss can undo them. */
export class VolatileFiles extends TrackedDisk {
  private readonly directories: readonly string[];
  private readonly names: VolatileNames;
  private maxMapped = MIN_MAPPED_LIMIT;

  constructor(options: VolatileFilesOptions) {
    super(options);
    const { folder, others = [] } = options;
    this.directories = [folder, ...others].map((path) => `${path}/`);
    this.names = new VolatileNames(this.unsynced, options);
    outside(() => mkdirSync(options.removed, { recursive: true }));
  }

  /** Whether reads and closes must be traced now, so that they cannot take the fast path. */
  get needsStops(): boolean {
    return this.hasBadBlocks || this.rewritten.size > 0;
  }

  holds(path: string): boolean {
    return this.directories.some((folder) => path.startsWith(folder));
  }

  /** Whether creating the entry `path` fails with ENOSPC. Calls that fail for another reason are left to the real kernel. */
  nameCallFails(call: SpaceCall, path: string, source?: string): boolean {
    if (!this.policy.full || !this.holds(path) || !tryStat(dirname(path))?.isDirectory()) return false;
    if (source !== undefined && tryLstat(source) === null) return false;
    if (tryLstat(path) === null) return this.space.callFails(call);
    return call === 'rename' && this.space.callFails('replace');
  }

  /** Whether `admit` and `write` use the size in a file's attributes. */
  needsSize(stats: Stats): boolean {
    return this.policy.full || !this.tracked.has(idOf(stats));
  }

  /** The number of leading bytes of a write that fit on the disk. */
  admit(stats: Stats, at: number, length: number): number {
    return this.policy.full ? this.space.admit(idOf(stats), stats.size, at, length) : length;
  }

  /** Writes to a file and journals the change. `isOpen` checks whether the writer's descriptor is still open, for `noteCloses`. */
  write(path: string, bytes: Buffer, at: number, stats = statSync(path), isOpen?: () => boolean): void {
    const id = idOf(stats);
    const file = this.track(id, path, stats.size);
    this.collectMappedWrites(id, [at, at + bytes.length]);
    this.unsynced.addData(this.stamp(), id, writeBytes(file, bytes, at));
    // The write-back of a file that was truncated to zero starts when the writer closes it.
    if (isOpen !== undefined && this.rewritten.has(id)) this.rewriters.set(id, isOpen);
    notify(this.observers, () => ({ call: 'write', file: this.shown(path, stats), at, bytes }));
  }

  resize(path: string, size: number): void {
    const stats = statSync(path);
    if (stats.size === size) return;
    const id = idOf(stats);
    const file = this.track(id, path, stats.size);
    this.collectMappedWrites(id, [size, stats.size]);
    this.unsynced.zeroTail(id, file, size, this.options.now());
    const stamp = this.stamp();
    this.unsynced.addData(stamp, id, resizeBytes(file, size));
    if (size < stats.size) this.unsynced.journalTruncation(id, stamp);
    if (size === 0 && this.unsynced.rules.flushOnRewrite) this.rewritten.add(id);
    notify(this.observers, () => ({ call: 'truncate', file: this.shown(path, stats), size }));
  }

  /** Called before a program closes this file. */
  closing(path: string): void {
    const stats = this.rewritten.size === 0 ? null : outside(() => tryStat(path));
    // Ignore a file that is still empty: a shell closes the first descriptor of a redirection before anything is written.
    if (stats !== null && stats.size > 0) this.closed(idOf(stats));
  }

  /** Finds the rewritten files that were closed without a ptrace stop: on the fast path, by `dup2` or `execve`, or at an exit. */
  noteCloses(): void {
    if (this.rewriters.size === 0) return;
    for (const [id, isOpen] of this.rewriters) if (!outside(isOpen)) this.closed(id);
  }

  /** Starts tracking a file that a program has mapped shared and writable. */
  mapped(path: string, stats: Stats): void {
    const mappedFiles = [...this.tracked].filter(([, { isMapped }]) => isMapped);
    if (mappedFiles.length >= this.maxMapped) {
      const inodes = this.options.mappedInodes();
      const unmapped = mappedFiles.filter(([id]) => !inodes.has(inodeOf(id)));
      for (const [id] of unmapped) this.unmap(id);
      this.maxMapped = MIN_MAPPED_LIMIT + 2 * (mappedFiles.length - unmapped.length);
      this.closeCleanFiles();
    }
    const file = this.track(idOf(stats), path, stats.size);
    // Open the file now, because `path` is the program's descriptor, which it may close.
    file.descriptor();
    file.map();
  }

  /** Called before this file is executed. */
  running(path: string): void {
    const stats = tryStat(path);
    if (stats === null) return;
    this.unmap(idOf(stats));
    this.tracked.get(idOf(stats))?.letRun();
  }

  /** The offset of the first unreadable byte in a range, or null. */
  firstUnreadable(stats: Stats, at: number, length: number): number | null {
    return this.unsynced.firstUnreadable(idOf(stats), at, Math.max(0, Math.min(length, stats.size - at)));
  }

  /** The number of hard links that programs must not see: removed names that a power loss may restore, and the link held by snapshots. */
  removedNames(dev: number | bigint, ino: number | bigint): number {
    const id = idOf({ dev, ino });
    return this.names.removedNames(id) + Number(this.pinned.has(id));
  }

  /** Journals a change of virtual owner, mode or extended attributes, which `undo` reverts. */
  changed(stats: Pick<Stats, 'dev' | 'ino'>, undo: () => void): void {
    this.unsynced.addName(this.stamp(), { folder: null, files: [idOf(stats)], undo });
  }

  /** Call this before a file, a directory or a link is created. */
  creating(path: string): FinishChange {
    if (!this.holds(path) || tryLstat(path) !== null) return IGNORE_RESULT;
    return (succeeded) => {
      if (!succeeded) return;
      const stats = lstatSync(path);
      const isNew = stats.isDirectory() || stats.nlink === 1;
      if (isNew) this.space.forget(idOf(stats));
      this.names.created(this.stamp(), path, stats, isNew);
      notify(this.observers, () => ({ call: 'create', file: this.options.shown(path) }));
    };
  }

  /** Call this before a file or directory is removed. */
  removing(path: string): FinishChange {
    const removed = this.preserve(path);
    return (succeeded) => {
      removed?.(succeeded ? this.stamp() : null);
      if (succeeded && removed !== null)
        notify(this.observers, () => ({ call: 'remove', file: this.options.shown(path) }));
    };
  }

  /** Call this before a file or directory is renamed. If it replaces a file, that removal is part of the same change. */
  renaming(from: string, to: string): FinishChange {
    if (!this.holds(from) || !this.holds(to)) return IGNORE_RESULT;
    const replaced = this.preserve(to);
    const isSplit = this.unsynced.rules.splitsMoves && this.names.movesFile(from, to);
    const source = isSplit ? this.names.preserve(from) : null;
    return (succeeded) => {
      if (!succeeded) source?.(null);
      if (succeeded && replaced !== null) this.collectMappedWrites(idOf(lstatSync(to)));
      const stamp = succeeded ? this.stamp() : null;
      replaced?.(stamp);
      if (stamp === null) return;
      if (source === null) this.names.renamed(stamp, from, to);
      else {
        this.names.created(stamp, to, lstatSync(to), false);
        source(this.stamp(), stamp.number);
      }
      if (replaced !== null) this.unsynced.startWriteBack(idOf(lstatSync(to)), 'replace', stamp.time);
      const { shown } = this.options;
      notify(this.observers, () => ({ call: 'rename', file: shown(from), to: shown(to) }));
    };
  }

  /** Call this before a `RENAME_EXCHANGE`. */
  exchanging(first: string, second: string): FinishChange {
    if (!this.holds(first) || !this.holds(second)) return this.renaming(first, second);
    return (succeeded) => {
      if (!succeeded) return;
      this.names.exchanged(this.stamp(), first, second);
      const { shown } = this.options;
      notify(this.observers, () => ({ call: 'rename', file: shown(first), to: shown(second) }));
    };
  }

  /** Returns a path to the dirty or mapped file with this inode number. The path works even after a rename or removal. */
  pathOfInode(inode: number): string | undefined {
    const file = [...this.tracked].find(([id]) => inodeOf(id) === inode)?.[1];
    return file && `/proc/self/fd/${file.descriptor()}`;
  }

  /** Starts a sync of a file or directory. Returns the number of the latest change that it covers. */
  beginSync(path: string, stats: Stats, range?: ByteRange): number {
    const before = this.unsynced.latest;
    this.collectMappedWrites(idOf(stats), range);
    const { latest } = this.unsynced;
    const found = latest > before && { hasMappedWrites: true as const };
    notify(this.observers, () => ({ call: 'sync', file: this.shown(path, stats), ...found }));
    return latest;
  }

  finishSync(path: string, stats: Stats, scope: SyncScope, failed = false): void {
    const id = idOf(stats);
    this.syncs++;
    this.unsynced.writeBack(this.options.now());
    if (failed) {
      this.collectMappedWrites(id);
      this.unsynced.failSync(id, scope, this.options.random);
    } else {
      const { syncedNames, commitsAll } = this.unsynced.rules;
      const hasOwnEntries =
        stats.isDirectory() && stats.nlink > 0 && (syncedNames !== 'journal' || commitsAll === 'none');
      const entries = hasOwnEntries ? this.names.keyOf(resolvedPath(path)) : undefined;
      if (entries !== undefined) this.unsynced.sync(entries, scope);
      this.unsynced.sync(id, { ...scope, isDirectory: stats.isDirectory() });
    }
    this.closeCleanFiles();
    notify(this.observers, () => ({ call: 'synced', file: this.shown(path, stats), failed }));
  }

  private shown(path: string, stats: Stats): string {
    try {
      return this.options.shown(resolvedPath(path, (link) => this.options.links.target(link, stats)));
    } catch {
      return '(a removed file)';
    }
  }

  private preserve(path: string): ((stamp: Stamp | null) => void) | null {
    const stats = this.holds(path) ? tryLstat(path) : null;
    if (stats === null) return null;
    const isLastName = stats.isFile() && stats.nlink - this.removedNames(stats.dev, stats.ino) === 1;
    const removed = this.names.preserve(path);
    return (stamp) => {
      removed?.(stamp);
      if (stamp !== null && isLastName) this.space.removed(idOf(stats), stats.size);
    };
  }

  private closed(id: string): void {
    this.rewriters.delete(id);
    if (!this.rewritten.delete(id)) return;
    outside(() => this.collectMappedWrites(id));
    this.unsynced.startWriteBack(id, 'rewrite', this.options.now());
  }
}
