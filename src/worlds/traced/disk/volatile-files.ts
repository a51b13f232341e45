import { lstatSync, mkdirSync, type Stats, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { outside } from '../../../core/determinism/thread-state.ts';
import type { SpaceCall } from '../../../core/faults/durability.ts';
import { resizeBytes, writeBytes } from '../../../core/faults/file-bytes.ts';
import type { Stamp } from '../../../core/faults/storage/dirty-file.ts';
import { type ByteRange, notify } from '../../../core/faults/storage/disk-event.ts';
import type { SyncScope } from '../../../core/faults/unsynced-changes.ts';
import { lookAt, lookBehind, resolvedPath } from './look-at.ts';
import { TrackedDisk, type VolatileFilesOptions } from './tracked-disk.ts';
import { idOf, inodeOf, VolatileNames } from './volatile-names.ts';

/** A callback for the result of the real call that changes a name. */
export type Made = (succeeded: boolean) => void;

const NOTHING: Made = () => {};

/** With more mapped files than this, the disk checks which of them are still mapped. */
const FEW_MAPPED = 64;

/** Records the file operations of traced programs in the disk model, so that a power loss can undo them. */
export class VolatileFiles extends TrackedDisk {
  private readonly folders: readonly string[];
  private readonly names: VolatileNames;
  private maxMapped = FEW_MAPPED;

  constructor(options: VolatileFilesOptions) {
    super(options);
    const { folder, others = [] } = options;
    this.folders = [folder, ...others].map((path) => `${path}/`);
    this.names = new VolatileNames(this.unsynced, options);
    outside(() => mkdirSync(options.removed, { recursive: true }));
  }

  /** Whether a read or a close may matter now, so that neither may take the fast path. */
  get needsStops(): boolean {
    return this.hasBadBlocks || this.rewritten.size > 0;
  }

  holds(path: string): boolean {
    return this.folders.some((folder) => path.startsWith(folder));
  }

  /** Whether a call that gives `path` a name fails with ENOSPC. Calls that fail for another reason are left to the real kernel. */
  refusesName(call: SpaceCall, path: string, source?: string): boolean {
    if (!this.policy.full || !this.holds(path) || !lookBehind(dirname(path))?.isDirectory()) return false;
    if (source !== undefined && lookAt(source) === null) return false;
    if (lookAt(path) === null) return this.space.refuses(call);
    return call === 'rename' && this.space.refuses('replace');
  }

  /** The number of leading bytes of a write that fit on the disk. */
  admit(about: Stats, at: number, length: number): number {
    return this.policy.full ? this.space.admit(idOf(about), about.size, at, length) : length;
  }

  /** Writes to a file and journals the change. `isOpen` checks whether the writer's descriptor is still open, for `noteCloses`. */
  write(path: string, bytes: Buffer, at: number, about = statSync(path), isOpen?: () => boolean): void {
    const id = idOf(about);
    const file = this.track(id, path, about.size);
    this.collect(id, [at, at + bytes.length]);
    this.unsynced.addData(this.stamp(), id, writeBytes(file, bytes, at));
    if (this.rewritten.has(id)) {
      if (this.options.isCoarse) this.unsynced.startWriteBack(id, 'rewrite', this.options.now());
      else if (isOpen !== undefined) this.rewriters.set(id, isOpen);
    }
    notify(this.observers, () => ({ call: 'write', file: this.shown(path, about), at, bytes }));
  }

  resize(path: string, size: number): void {
    const about = statSync(path);
    if (about.size === size) return;
    const id = idOf(about);
    const file = this.track(id, path, about.size);
    this.collect(id, [size, about.size]);
    this.unsynced.zeroTail(id, file, size, this.options.now());
    const stamp = this.stamp();
    this.unsynced.addData(stamp, id, resizeBytes(file, size));
    if (!this.isForgiving && size < about.size) this.unsynced.journalTruncation(id, stamp);
    if (size === 0 && this.unsynced.rules.flushOnRewrite) this.rewritten.add(id);
    notify(this.observers, () => ({ call: 'truncate', file: this.shown(path, about), size }));
  }

  /** Called before a program closes this file. */
  closing(path: string): void {
    const about = this.rewritten.size === 0 ? null : outside(() => lookBehind(path));
    // A shell closes the first descriptor of a redirection before anything is written.
    if (about !== null && about.size > 0) this.closed(idOf(about));
  }

  /** Finds the rewritten files that were closed without a stop: on the fast path, by `dup2` or `execve`, or at an exit. */
  noteCloses(): void {
    if (this.rewriters.size === 0) return;
    for (const [id, isOpen] of this.rewriters) if (!outside(isOpen)) this.closed(id);
  }

  /** Starts tracking a file that a program has mapped shared and writable. */
  mapped(path: string, about: Stats): void {
    const all = [...this.tracked].filter(([, { isMapped }]) => isMapped);
    if (all.length >= this.maxMapped) {
      const inodes = this.options.mappedInodes();
      const gone = all.filter(([id]) => !inodes.has(inodeOf(id)));
      for (const [id] of gone) this.unmap(id);
      this.maxMapped = FEW_MAPPED + 2 * (all.length - gone.length);
      this.closeClean();
    }
    const file = this.track(idOf(about), path, about.size);
    // Open the file now, because `path` is the program's descriptor, which it may close.
    file.descriptor();
    file.map();
  }

  /** Called before this file is executed. */
  running(path: string): void {
    const about = lookBehind(path);
    if (about === null) return;
    this.unmap(idOf(about));
    this.tracked.get(idOf(about))?.letRun();
  }

  /** The offset of the first unreadable byte in a range, or null. */
  firstUnreadable(about: Stats, at: number, length: number): number | null {
    return this.unsynced.firstUnreadable(idOf(about), at, Math.max(0, Math.min(length, about.size - at)));
  }

  /** The number of hard links that programs must not see: removed names that a power loss may restore, and the link held by snapshots. */
  removedNames(dev: number | bigint, ino: number | bigint): number {
    const id = idOf({ dev, ino });
    return this.names.removedNames(id) + Number(this.pinned.has(id));
  }

  /** Journals a change of virtual owner or mode, which `undo` reverts. */
  changed(about: Pick<Stats, 'dev' | 'ino'>, undo: () => void): void {
    this.unsynced.addName(this.stamp(), { folder: null, files: [idOf(about)], undo });
  }

  /** To be called before a file, a directory or a link is created. */
  creating(path: string): Made {
    if (!this.holds(path) || lookAt(path) !== null) return NOTHING;
    return (succeeded) => {
      if (!succeeded) return;
      const about = lstatSync(path);
      const isNew = about.isDirectory() || about.nlink === 1;
      if (isNew) this.space.forget(idOf(about));
      this.names.created(this.stamp(), path, about, isNew);
      notify(this.observers, () => ({ call: 'create', file: this.options.shown(path) }));
    };
  }

  /** To be called before a file or directory is removed. */
  removing(path: string): Made {
    const removed = this.keep(path);
    return (succeeded) => {
      removed?.(succeeded ? this.stamp() : null);
      if (succeeded && removed !== null)
        notify(this.observers, () => ({ call: 'remove', file: this.options.shown(path) }));
    };
  }

  /** To be called before a file or directory is renamed. The removal of a file that it replaces belongs to the same change. */
  renaming(from: string, to: string): Made {
    if (!this.holds(from) || !this.holds(to)) return NOTHING;
    const replaced = this.keep(to);
    const isSplit = this.unsynced.rules.splitsMoves && this.names.movesFile(from, to);
    const source = isSplit ? this.names.keep(from) : null;
    return (succeeded) => {
      if (!succeeded) source?.(null);
      if (succeeded && replaced !== null) this.collect(idOf(lstatSync(to)));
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

  /** To be called before two names swap their files. */
  exchanging(first: string, second: string): Made {
    if (this.isForgiving || !this.holds(first) || !this.holds(second)) return this.renaming(first, second);
    return (succeeded) => {
      if (!succeeded) return;
      this.names.exchanged(this.stamp(), first, second);
      const { shown } = this.options;
      notify(this.observers, () => ({ call: 'rename', file: shown(first), to: shown(second) }));
    };
  }

  /** A path to the dirty or mapped file with this inode number, which works even after a rename or removal. */
  pathOfInode(inode: number): string | undefined {
    const file = [...this.tracked].find(([id]) => inodeOf(id) === inode)?.[1];
    return file && `/proc/self/fd/${file.descriptor()}`;
  }

  /** Starts a sync of a file or directory. Returns the number of the latest change that it covers. */
  beginSync(path: string, about: Stats, range?: ByteRange): number {
    const before = this.unsynced.latest;
    this.collect(idOf(about), range);
    const { latest } = this.unsynced;
    const found = latest > before && { hasMappedWrites: true as const };
    notify(this.observers, () => ({ call: 'sync', file: this.shown(path, about), ...found }));
    return latest;
  }

  finishSync(path: string, about: Stats, scope: SyncScope, failed = false): void {
    const id = idOf(about);
    this.syncs++;
    this.unsynced.writeBack(this.options.now());
    if (failed) {
      this.collect(id);
      this.unsynced.failSync(id, scope, this.options.random);
    } else {
      const { syncedNames, commitsAll } = this.unsynced.rules;
      const hasOwnEntries =
        about.isDirectory() && about.nlink > 0 && (syncedNames !== 'journal' || commitsAll === 'none');
      const entries = hasOwnEntries ? this.names.keyOf(resolvedPath(path)) : undefined;
      if (entries !== undefined) this.unsynced.sync(entries, scope);
      // On a directory, fdatasync does the same as fsync.
      this.unsynced.sync(
        id,
        about.isDirectory() && !this.isForgiving ? { ...scope, dataOnly: false, isDirectory: true } : scope,
      );
    }
    this.closeClean();
    notify(this.observers, () => ({ call: 'synced', file: this.shown(path, about), failed }));
  }

  private shown(path: string, about: Stats): string {
    try {
      return this.options.shown(resolvedPath(path, (link) => this.options.links.target(link, about)));
    } catch {
      return '(a removed file)';
    }
  }

  private keep(path: string): ((stamp: Stamp | null) => void) | null {
    const about = this.holds(path) ? lookAt(path) : null;
    if (about === null) return null;
    const isLastName = about.isFile() && about.nlink - this.removedNames(about.dev, about.ino) === 1;
    const removed = this.names.keep(path);
    return (stamp) => {
      removed?.(stamp);
      if (stamp !== null && isLastName) this.space.removed(idOf(about), about.size);
    };
  }

  private closed(id: string): void {
    this.rewriters.delete(id);
    if (!this.rewritten.delete(id)) return;
    outside(() => this.collect(id));
    this.unsynced.startWriteBack(id, 'rewrite', this.options.now());
  }
}
