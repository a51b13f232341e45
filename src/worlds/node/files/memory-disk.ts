import { type DiskPolicy, HEALTHY_DISK } from '../../../core/faults/disk.ts';
import { DURABILITY, type FileSystemKind } from '../../../core/faults/durability.ts';
import type { Corruption, UnsyncedFate } from '../../../core/faults/fault.ts';
import { type Damage, matchesFile } from '../../../core/faults/storage/corruption.ts';
import type { CrashStates } from '../../../core/faults/storage/crash-states.ts';
import { type DiskObservers, type FileRanges, notify } from '../../../core/faults/storage/disk-event.ts';
import { DiskSpace } from '../../../core/faults/storage/disk-space.ts';
import type { Spares } from '../../../core/faults/storage/file-pattern.ts';
import { type PowerLoss, type SyncScope, UnsyncedChanges } from '../../../core/faults/unsynced-changes.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { type DiskSync, DiskSyncs } from '../../sim/disk-syncs.ts';
import type { MachineDisk } from '../../sim/machine.ts';
import { type RandomSource, singleStreamSource } from '../../sim/random-source.ts';
import { type FileTraceEvent, lossesOf, type SizedFile } from './file-trace.ts';
import type { HostFolder } from './host-folder.ts';
import { type Inode, isDirectory, namesIn, pathOf } from './inode.ts';
import type { OuterFiles } from './outer-files.ts';
import type { ProgramPaths } from './program-paths.ts';

export interface MemoryDiskOptions {
  readonly random: RandomStream;
  /** Returns the simulator time. */
  now(): Nanos;
  readonly kind?: FileSystemKind;
  /** Source of randomness for syncs. */
  readonly randomSource?: RandomSource;
  /** Called with changes, syncs and losses, for the trace of the run. */
  readonly onEvent?: ((event: FileTraceEvent) => void) | undefined;
}

/** An fsync or fdatasync in progress. */
export interface FileSync extends DiskSync, SyncScope {
  readonly inode: Inode;
}

/** The disk under the file system of simulated Node.js programs. It implements syncs and disk faults. */
export abstract class MemoryDisk<Options extends MemoryDiskOptions> implements MachineDisk {
  readonly kind: FileSystemKind;
  readonly observers: DiskObservers = new Set();
  /** The real directories that are mounted on this disk. */
  readonly folders: HostFolder[] = [];
  /** The number of failed syncs of each file. */
  readonly syncErrors = new WeakMap<Inode, number>();
  /** Set if the machine also runs traced programs. Their disk then stores the files, and this disk forwards to it. */
  outer: OuterFiles | null = null;
  /** Corruption faults hit only files in this directory. */
  dataDirectory = '';
  abstract readonly root: Inode;
  abstract readonly paths: ProgramPaths;
  protected readonly options: Options;
  protected readonly unsynced: UnsyncedChanges<Inode>;
  protected readonly space: DiskSpace<Inode>;
  private currentPolicy: DiskPolicy = HEALTHY_DISK;
  private readonly pending: DiskSyncs;
  private hasBadBlocks = false;

  constructor(options: Options) {
    this.options = options;
    this.kind = options.kind ?? 'ext4';
    const rules = DURABILITY[this.kind];
    this.space = new DiskSpace(rules.space, options.random);
    this.unsynced = new UnsyncedChanges({
      rules,
      space: this.space,
      nameOf: (inode) => this.nameOf(inode),
      phase: options.random.float(),
      sabotage: () => this.policy.sabotage,
      observers: this.observers,
    });
    this.pending = new DiskSyncs(options.randomSource ?? singleStreamSource(options.random));
  }

  get policy(): DiskPolicy {
    return this.currentPolicy;
  }

  set policy(policy: DiskPolicy) {
    this.currentPolicy = policy;
    this.space.setFull(policy.full);
  }

  get syncs(): number {
    return this.pending.count;
  }

  /** Handles the close of a file that was truncated and rewritten. Some file systems start write-back at that moment. */
  closeRewritten(inode: Inode): void {
    if (this.outer !== null) this.outer.closing(inode);
    else this.unsynced.startWriteBack(inode, 'rewrite', this.options.now());
  }

  /** Starts a sync. The caller must call `finishSync` at the sync's completion time. */
  beginSync(inode: Inode, { dataOnly = false } = {}): FileSync {
    const upTo = this.outer?.beginSync(inode) ?? this.unsynced.latest;
    const sync = { inode, dataOnly, upTo, ...this.pending.begin(this.policy, this.options.now()) };
    if (this.outer === null) notify(this.observers, () => ({ call: 'sync', file: this.nameOf(inode) }));
    return sync;
  }

  /**
   * Makes the changes that a sync covers durable, or drops them if it failed. Returns false if a power loss came first.
   */
  finishSync(sync: FileSync): boolean {
    if (this.pending.isLost(sync)) return false;
    const { inode, fails } = sync;
    if (fails) this.syncErrors.set(inode, (this.syncErrors.get(inode) ?? 0) + 1);
    if (this.outer !== null) this.outer.finishSync(inode, sync, fails);
    else {
      this.unsynced.writeBack(this.options.now());
      if (fails) this.unsynced.failSync(inode, sync, this.options.random);
      else this.unsynced.sync(inode, { ...sync, isDirectory: isDirectory(inode) });
      notify(this.observers, () => ({ call: 'synced', file: this.nameOf(inode), failed: fails }));
    }
    this.options.onEvent?.({ what: 'synced', tag: this.nameOf(inode), ...(fails ? { error: 'EIO' } : {}) });
    return true;
  }

  /** Makes all names and attributes durable, but no data. */
  syncNames(): void {
    this.unsynced.syncNames();
  }

  syncAll(): void {
    (this.outer ?? this.unsynced).syncAll();
  }

  /** Whether all of a file's data is durable. */
  isSynced(inode: Inode): boolean {
    return !this.unsynced.hasData(inode);
  }

  /** Returns the offset of the first unreadable byte in a range, or null. */
  firstUnreadable(inode: Inode, at: number, length: number): number | null {
    if (this.outer !== null) return this.outer.firstUnreadable(inode, at, length);
    if (!this.hasBadBlocks) return null;
    return this.unsynced.firstUnreadable(inode, at, Math.max(0, Math.min(length, inode.data!.size - at)));
  }

  unsyncedData(): FileRanges[] {
    return this.unsynced.unsyncedData(this.options.now());
  }

  crashStates(): CrashStates {
    return this.unsynced.crashStates(this.options.now());
  }

  /** Simulates a power loss. The result names the file system, because each file system loses different changes. */
  losePower(
    fate: UnsyncedFate,
    state?: number,
    spares?: Spares,
  ): PowerLoss & { readonly fileSystem: FileSystemKind } {
    this.pending.losePower();
    const { onEvent, random, now } = this.options;
    const before = onEvent === undefined ? [] : this.sizedFiles();
    const loss = this.unsynced.losePower(fate, random, { now: now(), state, spares });
    if (onEvent !== undefined) for (const lost of lossesOf(before, this.sizedFiles())) onEvent(lost);
    return { fileSystem: this.kind, ...loss };
  }

  maybeEvict(): FileRanges[] {
    this.unsynced.writeBack(this.options.now());
    return this.unsynced.maybeEvict(this.options.random);
  }

  flipBit(pattern: string): Damage | null {
    return this.corrupt('bit-flip', pattern);
  }

  /** Corrupts a file. Mounted files that were never changed, such as the programs themselves, are excluded. */
  corrupt(corruption: Corruption | 'bit-flip', pattern: string): Damage | null {
    const files = this.files()
      .filter(({ file }) => file.startsWith(`${this.dataDirectory}/`))
      .map(({ file, inode }) => ({ id: inode, file: this.shown(file), open: () => inode.data! }))
      .filter(({ file }) => matchesFile(file, pattern));
    this.unsynced.writeBack(this.options.now());
    this.hasBadBlocks ||= corruption === 'unreadable';
    return this.unsynced.corrupt(corruption, files, this.options.random);
  }

  /** Formats a path for reports: relative to the project, if it is inside one. */
  shown(path: string): string {
    const real = this.paths.real(path);
    const project = this.folders.find((folder) => real.startsWith(`${folder.path}/`));
    return project === undefined ? path : real.slice(project.path.length + 1);
  }

  /** Formats the path of a file, or of the entry `name` in a directory, for reports. */
  protected nameOf(inode: Inode, name?: string): string {
    return this.shown(name === undefined ? pathOf(inode) : `${pathOf(inode)}/${name}`.replace('//', '/'));
  }

  /** Lists the regular files sorted by path, except unchanged files of the real disk. */
  private files(): { readonly file: string; readonly inode: Inode }[] {
    const found: { file: string; inode: Inode }[] = [];
    if (this.outer !== null) return found;
    const walk = (directory: Inode, path: string): void => {
      if (typeof directory.names === 'function') return;
      for (const [name, inode] of namesIn(directory)) {
        if (isDirectory(inode)) walk(inode, `${path}${name}/`);
        else if (inode.data?.isOwn) found.push({ file: path + name, inode });
      }
    };
    walk(this.root, '/');
    return found.sort((a, b) => (a.file < b.file ? -1 : 1));
  }

  private sizedFiles(): SizedFile[] {
    return this.files().map(({ inode }) => ({ file: this.nameOf(inode), inode, size: inode.data!.size }));
  }
}
