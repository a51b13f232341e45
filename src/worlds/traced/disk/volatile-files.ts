import { lstatSync, mkdirSync, readdirSync, type Stats, statSync } from 'node:fs';
import { outside } from '../../../core/determinism/thread-state.ts';
import { type DiskPolicy, HEALTHY_DISK } from '../../../core/faults/disk.ts';
import { DURABILITY, type FileSystemKind, JOURNAL_ON_SYNC } from '../../../core/faults/durability.ts';
import type { Corruption, UnsyncedFate } from '../../../core/faults/fault.ts';
import { flipBitOf, resizeBytes, writeBytes } from '../../../core/faults/file-bytes.ts';
import { type Damage, matchesFile } from '../../../core/faults/storage/corruption.ts';
import type { CrashStates } from '../../../core/faults/storage/crash-states.ts';
import type { Stamp } from '../../../core/faults/storage/dirty-file.ts';
import {
  type ByteRange,
  type DiskObservers,
  type FileRanges,
  notify,
} from '../../../core/faults/storage/disk-event.ts';
import { drawDurableBit } from '../../../core/faults/storage/forgiving-flip.ts';
import { type PowerLoss, type SyncScope, UnsyncedChanges } from '../../../core/faults/unsynced-changes.ts';
import { removeTree } from '../../../core/runtime/remove.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { MachineDisk } from '../../sim/machine.ts';
import { filesIn } from './files-in.ts';
import { lookAt, lookBehind, resolvedPath } from './look-at.ts';
import type { ProcLinks } from './proc-links.ts';
import { TrackedFile } from './tracked-file.ts';
import { idOf, inodeOf, VolatileNames, type VolatileNamesOptions } from './volatile-names.ts';

/** Called once the real kernel has changed a name, or has failed to. */
export type Made = (succeeded: boolean) => void;

const NOTHING: Made = () => {};

/** With more mapped files than this, the disk checks which of them are still mapped. */
const FEW_MAPPED = 64;

export interface VolatileFilesOptions extends VolatileNamesOptions {
  /** The directory with the files of the disk. */
  readonly folder: string;
  /** Other directories whose changes a power loss can take. */
  readonly others?: readonly string[] | undefined;
  /** The directory that corruption hits; default: `folder`. */
  readonly data?: string | undefined;
  /** The directory for files in memory, which a power loss removes. */
  readonly memory: string;
  /** Null under `Semantics.forgivingDisk`, which had one model for traced programs. */
  readonly fileSystem: FileSystemKind | null;
  readonly random: RandomStream;
  readonly links: ProcLinks;
  readonly observers?: DiskObservers | undefined;
  now(): Nanos;
  /** The inode numbers of the files that processes have mapped. */
  mappedInodes(): ReadonlySet<number>;
  /** Called when a power loss has undone changes. */
  readonly onPowerLoss: () => void;
}

/** The disk of a machine with traced programs: real files, and the disk model that can undo their unsynced changes. */
export class VolatileFiles implements MachineDisk {
  policy: DiskPolicy = HEALTHY_DISK;
  syncs = 0;
  /** Whether a block has been made unreadable, so that reads must be checked. */
  hasBadBlocks = false;
  /** The files to which snapshots hold a hard link. */
  pinned: ReadonlySet<string> = new Set();
  readonly observers: DiskObservers;
  readonly isForgiving: boolean;
  private readonly options: VolatileFilesOptions;
  private readonly folders: readonly string[];
  private readonly unsynced: UnsyncedChanges<string>;
  private readonly names: VolatileNames;
  /** Files that are dirty or mapped. They are open, so no other file gets their inodes. */
  private readonly tracked = new Map<string, TrackedFile>();
  /** Files that were truncated to zero and not closed since. */
  private readonly rewritten = new Set<string>();
  private maxMapped = FEW_MAPPED;

  constructor(options: VolatileFilesOptions) {
    const { folder, others = [], fileSystem, random, observers = new Set() } = options;
    this.options = options;
    this.observers = observers;
    this.folders = [folder, ...others].map((path) => `${path}/`);
    this.isForgiving = fileSystem === null;
    this.unsynced = new UnsyncedChanges({
      rules: fileSystem === null ? JOURNAL_ON_SYNC : DURABILITY[fileSystem],
      nameOf: (id) => options.shown(this.tracked.get(id)!.realPath),
      phase: this.isForgiving ? 0 : random.fork('timers').float(),
      sabotage: () => this.policy.sabotage,
      isForgiving: this.isForgiving,
      observers,
    });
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

  /** `about`: the attributes of the file, if they are known. */
  write(path: string, bytes: Buffer, at: number, about = statSync(path)): void {
    const id = idOf(about);
    const file = this.track(id, path, about.size);
    this.collect(id, [at, at + bytes.length]);
    this.unsynced.addData(this.stamp(), id, writeBytes(file, bytes, at));
    // The close that starts the flush often makes no stop, so any write counts as the last.
    if (this.rewritten.has(id)) this.unsynced.flushWithJournal(id, this.options.now());
    notify(this.observers, () => ({ call: 'write', file: this.shown(path, about), at, bytes }));
  }

  resize(path: string, size: number): void {
    const about = statSync(path);
    if (about.size === size) return;
    const id = idOf(about);
    const file = this.track(id, path, about.size);
    this.collect(id, [size, about.size]);
    const stamp = this.stamp();
    this.unsynced.addData(stamp, id, resizeBytes(file, size));
    if (!this.isForgiving && size < about.size) this.unsynced.journalTruncation(id, stamp);
    if (size === 0 && this.unsynced.rules.flushOnRewrite) this.rewritten.add(id);
    notify(this.observers, () => ({ call: 'truncate', file: this.shown(path, about), size }));
  }

  /** A program is about to close this file. */
  closing(path: string): void {
    const about = this.rewritten.size === 0 ? null : outside(() => lookBehind(path));
    // A shell closes the first descriptor of a redirection before anything is written.
    if (about === null || about.size === 0 || !this.rewritten.delete(idOf(about))) return;
    outside(() => this.collect(idOf(about)));
    this.unsynced.flushWithJournal(idOf(about), this.options.now());
  }

  /** A program has mapped this file shared and writable. */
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
    // The path is a descriptor of the program, which may close it.
    file.descriptor();
    file.map();
  }

  /** A program is about to be run from this file. */
  running(path: string): void {
    const about = lookBehind(path);
    if (about === null) return;
    this.unmap(idOf(about));
    this.tracked.get(idOf(about))?.letRun();
  }

  /** The offset of the first unreadable byte among these, or null. */
  firstUnreadable(about: Stats, at: number, length: number): number | null {
    return this.unsynced.firstUnreadable(idOf(about), at, Math.max(0, Math.min(length, about.size - at)));
  }

  /** The links of this file that programs must not see: removed names that a power loss may bring back, and that of snapshots. */
  removedNames(dev: bigint, ino: bigint): number {
    const id = idOf({ dev, ino });
    return this.names.removedNames(id) + Number(this.pinned.has(id));
  }

  /** The owner or permissions of a file have changed, which are kept elsewhere. */
  changed(about: Pick<Stats, 'dev' | 'ino'>, undo: () => void): void {
    this.unsynced.addName(this.stamp(), { folder: null, files: [idOf(about)], undo });
  }

  /** To be called before a file, a directory or a link is created. */
  creating(path: string): Made {
    if (!this.holds(path) || lookAt(path) !== null) return NOTHING;
    return (succeeded) => {
      if (!succeeded) return;
      this.names.created(this.stamp(), path);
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
    return (succeeded) => {
      if (succeeded && replaced !== null) this.collect(idOf(lstatSync(to)));
      const stamp = succeeded ? this.stamp() : null;
      replaced?.(stamp);
      if (stamp === null) return;
      this.names.renamed(stamp, from, to);
      if (replaced !== null && this.unsynced.rules.flushOnReplace)
        this.unsynced.flushWithJournal(idOf(lstatSync(to)), stamp.time);
      const { shown } = this.options;
      notify(this.observers, () => ({ call: 'rename', file: shown(from), to: shown(to) }));
    };
  }

  /** To be called before two names swap their files. */
  exchanging(one: string, other: string): Made {
    if (this.isForgiving || !this.holds(one) || !this.holds(other)) return this.renaming(one, other);
    return (succeeded) => {
      if (!succeeded) return;
      this.names.exchanged(this.stamp(), one, other);
      const { shown } = this.options;
      notify(this.observers, () => ({ call: 'rename', file: shown(one), to: shown(other) }));
    };
  }

  /** A path to the dirty or mapped file with this inode number, whatever its names are. */
  pathOfInode(inode: number): string | undefined {
    const file = [...this.tracked].find(([id]) => inodeOf(id) === inode)?.[1];
    return file && `/proc/self/fd/${file.descriptor()}`;
  }

  /** A sync of a file or directory begins. Returns the number of the latest change that it covers. */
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
      const hasOwnEntries =
        about.isDirectory() && about.nlink > 0 && this.unsynced.rules.syncedNames !== 'journal';
      const entries = hasOwnEntries ? this.names.keyOf(resolvedPath(path)) : undefined;
      if (entries !== undefined) this.unsynced.sync(entries, scope);
      // On a directory, fdatasync does the same as fsync.
      this.unsynced.sync(
        id,
        about.isDirectory() && !this.isForgiving ? { ...scope, dataOnly: false } : scope,
      );
    }
    this.closeClean();
    notify(this.observers, () => ({ call: 'synced', file: this.shown(path, about), failed }));
  }

  syncNames(): void {
    outside(() => this.unsynced.syncNames());
  }

  syncAll(): void {
    outside(() => {
      for (const id of this.tracked.keys()) this.collect(id);
      this.unsynced.syncAll();
      this.closeClean();
    });
  }

  /** The run is over. */
  close(): void {
    outside(() => {
      this.unsynced.syncAll();
      for (const file of this.tracked.values()) file.close();
      this.tracked.clear();
    });
  }

  /** Writes through mappings are not included. */
  unsyncedData(): FileRanges[] {
    return outside(() => this.unsynced.unsyncedData(this.options.now()));
  }

  crashStates(): CrashStates {
    return outside(() => {
      const unseen = [...this.tracked].flatMap(([id, file]) =>
        file.mappedWrites(0, Infinity, true).map((change) => [id, change] as const),
      );
      return this.unsynced.crashStates(this.options.now(), unseen);
    });
  }

  losePower(fate: UnsyncedFate, state?: number): PowerLoss & { readonly fileSystem?: FileSystemKind } {
    const { memory, random, fileSystem, now, onPowerLoss } = this.options;
    return outside(() => {
      // The directory keeps its inode, which snapshots need.
      mkdirSync(memory, { recursive: true });
      for (const name of readdirSync(memory)) removeTree(`${memory}/${name}`);
      for (const id of this.tracked.keys()) this.unmap(id);
      const loss = this.unsynced.losePower(fate, random, { now: now(), state });
      this.closeClean();
      onPowerLoss();
      return fileSystem === null ? loss : { fileSystem, ...loss };
    });
  }

  maybeEvict(): FileRanges[] {
    return outside(() => {
      if (!this.isForgiving) this.unsynced.writeBack(this.options.now());
      for (const [id, { dropped }] of this.unsynced.files) if (dropped.size > 0) this.collect(id);
      return this.unsynced.maybeEvict(this.options.random);
    });
  }

  flipBit(pattern: string): { readonly file: string; readonly at: number } | null {
    if (!this.isForgiving) return this.corrupt('bit-flip', pattern);
    const { folder, random } = this.options;
    return outside(() => {
      const files = filesIn(folder, { followsLinks: true }).filter(({ name }) => name.includes(pattern));
      const drawn = drawDurableBit(this.unsynced.files, files, random);
      if (drawn === null) return null;
      const { name, id, path, size } = drawn.in;
      flipBitOf(this.track(id, path, size), drawn.at, drawn.bit);
      this.closeClean();
      return { file: name, at: drawn.at };
    });
  }

  corrupt(how: Corruption | 'bit-flip', pattern: string): Damage | null {
    const { folder, data = folder, random, shown } = this.options;
    return outside(() => {
      this.unsynced.writeBack(this.options.now());
      const files = filesIn(data).map(({ id, path, size }) => {
        const open = () => {
          this.collect(id);
          return this.track(id, path, size);
        };
        return { id, file: shown(path), open };
      });
      const damage = this.unsynced.corrupt(
        how,
        files.filter(({ file }) => matchesFile(file, pattern)),
        random,
      );
      this.hasBadBlocks ||= how === 'unreadable';
      this.closeClean();
      return damage;
    });
  }

  private stamp(): Stamp {
    return this.unsynced.stamp(this.options.now());
  }

  private shown(path: string, about: Stats): string {
    try {
      return this.options.shown(resolvedPath(path, (link) => this.options.links.target(link, about)));
    } catch {
      return '(a removed file)';
    }
  }

  private track(id: string, path: string, size: number): TrackedFile {
    const file = this.tracked.get(id) ?? new TrackedFile(path, size);
    this.tracked.set(id, file);
    return file;
  }

  /** Records the writes through mappings in a range of a file. */
  private collect(id: string, [from, to]: ByteRange = [0, Infinity]): void {
    const file = this.tracked.get(id);
    if (file?.isMapped)
      for (const change of file.mappedWrites(from, to)) this.unsynced.addData(this.stamp(), id, change);
  }

  private unmap(id: string): void {
    this.collect(id);
    this.tracked.get(id)?.unmap();
  }

  private keep(path: string): ((stamp: Stamp | null) => void) | null {
    return this.holds(path) ? this.names.keep(path) : null;
  }

  private closeClean(): void {
    for (const [id, file] of this.tracked) {
      if (file.isMapped || this.unsynced.hasData(id)) continue;
      file.close();
      this.tracked.delete(id);
      this.rewritten.delete(id);
    }
  }
}
