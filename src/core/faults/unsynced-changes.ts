import { type Durability, FLUSHER_INTERVAL, lastTick, WRITE_BACK_TIME } from './durability.ts';
import type { Corruption, UnsyncedFate } from './fault.ts';
import { type DataChange, type FileBytes, writeBytes } from './file-bytes.ts';
import { invariant } from './invariant.ts';
import type { Rng } from './random.ts';
import { type DiskSabotage, rollsBack } from './sabotage/disk-sabotage.ts';
import { corrupt, type Damage, type DataFile, type Victim } from './storage/corruption.ts';
import { type CrashPlan, planPrefix } from './storage/crash-plan.ts';
import { type CrashStates, listCrashStates } from './storage/crash-states.ts';
import { BLOCK, type DataEntry, DirtyFile, isResize, type Stamp } from './storage/dirty-file.ts';
import {
  abridge,
  type ByteRange,
  type DiskObservers,
  type FileRanges,
  mergeFiles,
  notify,
} from './storage/disk-event.ts';
import type { DiskSpace } from './storage/disk-space.ts';
import { chooseCrashPlan } from './storage/draw-plan.ts';
import type { Spares } from './storage/file-pattern.ts';
import { applyPlan, lossesOf } from './storage/file-plan.ts';
import { after, type FlushEntry, Journal, type NameChange } from './storage/journal.ts';
import { RecentWrites } from './storage/recent-writes.ts';

/** The outcome of a power loss. */
export interface PowerLoss {
  /** The number of unsynced changes. */
  readonly unsynced: number;
  /** How many of them survived in full. */
  readonly kept: number;
  /** Whether any change survived only in part. */
  readonly torn: boolean;
  /** The files and bytes that were lost, if any. */
  readonly lost?: readonly FileRanges[];
  /** The part of `lost` that a failed fsync had marked clean. */
  readonly afterFailedSync?: readonly FileRanges[];
}

export interface UnsyncedOptions<File> {
  readonly rules: Durability;
  /** The path that reports show. */
  nameOf(file: File): string;
  /** Between 0 and 1: the offset of the kernel's timers within their periods. */
  readonly phase?: number;
  readonly sabotage?: () => DiskSabotage | undefined;
  readonly observers?: DiskObservers;
  readonly space?: DiskSpace<File>;
}

/** The part of a disk that one sync covers. */
export interface SyncScope {
  /** The sequence number of the latest change when the sync began. */
  readonly upTo: number;
  /** fdatasync instead of fsync. On a directory, both do the same. */
  readonly dataOnly: boolean;
  readonly isDirectory?: boolean;
  /** For msync and synchronous writes, which leave the rest of the file unsynced. */
  readonly range?: ByteRange | undefined;
}

/** Memory limit for undo data. Beyond it everything is written back, as the kernel does under memory pressure. */
const MAX_UNSYNCED = 512 * 2 ** 20;

/**
 * The disk model, shared by all worlds. Programs see each change at once, and this class keeps undo data for the change until
 * the file system's rules (`Durability`) make it durable. `File` is the type by which a world identifies files.
 */
export class UnsyncedChanges<File> {
  readonly rules: Durability;
  readonly journal = new Journal<File>((entry) => this.flush(entry));
  readonly files = new Map<File, DirtyFile>();
  private readonly options: UnsyncedOptions<File>;
  private readonly sabotage: () => DiskSabotage | undefined;
  private readonly recent = new RecentWrites<File>();
  /** For each file, the latest change that an ignored sync should have made durable. */
  private readonly ignored = new Map<File, number>();
  /** The latest change that was made before any sabotage. */
  private spared = 0;
  private held = 0;
  private lastNumber = 0;
  private nextWriteBack = 0;

  constructor(options: UnsyncedOptions<File>) {
    this.options = options;
    this.rules = options.rules;
    this.sabotage = options.sabotage ?? (() => undefined);
  }

  /** The sequence number of the latest change. A sync that begins now covers all changes up to it. */
  get latest(): number {
    return this.lastNumber;
  }

  /** Assigns the next sequence number to a change at time `now`. The time matters only for the kernel's timers. */
  stamp(now = 0): Stamp {
    this.journal.advance(now, this.lastNumber);
    if (now >= this.nextWriteBack) this.writeBack(now);
    if (this.sabotage() === undefined) this.spared = this.lastNumber + 1;
    return { number: ++this.lastNumber, time: now };
  }

  addName({ number, time }: Stamp, change: NameChange<File>): void {
    this.journal.add({ number, time, change });
    // The real file system may reuse the identity of a removed file for a new file.
    if (change.folder !== null) this.recent.forget(change.files);
  }

  addData({ number, time }: Stamp, id: File, change: DataChange): void {
    const file = this.dirtyFileOf(id, change.file);
    this.held -= file.held;
    file.add({ number, time, change });
    this.held += file.held;
    this.options.space?.changed(id, change);
    if (this.held > MAX_UNSYNCED) this.syncAll();
  }

  /** Starts the write-back that some file systems begin when a file is renamed over another, or closed after a rewrite. */
  startWriteBack(file: File, cause: 'replace' | 'rewrite', now: number): void {
    const { flushOnReplace, flushOnRewrite, flushOrders } = this.rules;
    if (!this.files.has(file) || !(cause === 'replace' ? flushOnReplace : flushOnRewrite)) return;
    const entry = { flushed: file, upTo: this.lastNumber, number: this.lastNumber, time: now };
    this.journal.advance(now, this.lastNumber);
    this.journal.addRunning({ ...entry, time: now + WRITE_BACK_TIME });
    if (flushOrders === 'size')
      this.journal.add({
        ...entry,
        sizeOnly: true,
        ...(cause === 'rewrite' && { number: after(this.lastNumber) }),
      });
  }

  /** Call this before a file is resized. A truncation within a block first overwrites the rest of that block with zeros. */
  zeroTail(id: File, bytes: FileBytes, size: number, now: number): void {
    if (!this.rules.zeroesTail || size >= bytes.size || size % BLOCK === 0) return;
    const tail = bytes.copy(size, BLOCK - (size % BLOCK));
    if (tail.some((byte) => byte !== 0))
      this.addData(this.stamp(now), id, writeBytes(bytes, new Uint8Array(tail.length), size));
  }

  /** Orders the truncation that was just added relative to name changes, unless the file still has unsynced data below the cut. */
  journalTruncation(id: File, { number, time }: Stamp): void {
    const { changes = [], bytes } = this.files.get(id) ?? {};
    const isTail = this.rules.zeroesTail && changes.length === 2 && changes[0]!.change.at === bytes!.size;
    if (this.rules.syncedNames === 'journal' && (changes.length === 1 || isTail || bytes?.size === 0))
      this.journal.add({ flushed: id, upTo: number, number, time });
  }

  /** Whether the model still needs the file's bytes. */
  hasData(file: File): boolean {
    return this.files.has(file);
  }

  /** Forgets a file that nothing refers to any more. */
  forgetData(file: File): void {
    this.settle(file, () => true);
    this.files.delete(file);
  }

  /** Damages one of these files. Its unsynced data is written back first, which the kernel may do at any time. */
  corrupt(how: Corruption | 'bit-flip', files: readonly DataFile<File>[], rng: Rng): Damage | null {
    const victims = files.map(({ id, file, open }): Victim => {
      const writeBack = () => {
        const bytes = open();
        if (this.sabotage() === undefined) this.settle(id, () => true);
        return bytes;
      };
      return {
        file,
        open: writeBack,
        recentWrites: () => this.recent.of(id),
        markUnreadable: (block) => this.dirtyFileOf(id, open()).unreadable.add(block),
      };
    });
    const damage = corrupt(how, victims, rng);
    if (damage !== null) this.emit({ file: damage.file, ranges: damage.ranges });
    this.lastNumber++;
    return damage;
  }

  /** Returns the offset of the first unreadable byte in a range, or null. */
  firstUnreadable(file: File, at: number, length: number): number | null {
    const starts = [...(this.files.get(file)?.unreadable ?? [])].map((block) => block * BLOCK);
    const hit = starts.filter((start) => start < at + length && start + BLOCK > at);
    return hit.length === 0 || length === 0 ? null : Math.max(at, Math.min(...hit));
  }

  /** Completes a successful sync of a file or directory. */
  sync(file: File, scope: SyncScope): void {
    const { upTo, isDirectory, range } = scope;
    const dataOnly = scope.dataOnly && !isDirectory;
    const sabotage = this.sabotage();
    if (sabotage !== undefined) {
      this.ignored.set(file, upTo);
      sabotage.onIgnored();
      return;
    }
    const isCovered = ({ number }: Stamp) => number <= upTo;
    const isPartialSync = (size: number) => range !== undefined && (range[0] > 0 || range[1] < size);
    const dirty = isPartialSync(this.files.get(file)?.bytes.size ?? 0) ? this.files.get(file) : undefined;
    const resized =
      dirty === undefined
        ? (this.settle(file, isCovered).findLast(isResize)?.number ?? 0)
        : dirty.syncRange(range!, upTo);
    if (dirty !== undefined) this.settle(file, (entry) => dirty.isCovered(entry));
    const oldest = this.files.get(file)?.changes[0];
    invariant(dirty !== undefined || !oldest || !isCovered(oldest), 'fsync makes earlier writes durable');
    const { syncedNames, commitsAll, datasyncCoversNames } = this.rules;
    if (syncedNames !== 'journal') this.journal.commitOwn(file, upTo, syncedNames === 'own');
    else if (commitsAll === 'directories' && isDirectory)
      this.journal.commit(({ number }) => number <= after(upTo));
    else {
      // Commit only what this file needs, as if a periodic commit had just happened. Later changes of other files stay unsynced.
      const last = Math.max(resized, this.journal.latestOf(file, upTo, dataOnly && !datasyncCoversNames));
      this.journal.commit(({ number }) => number <= last);
    }
  }

  /** Completes a failed sync. Linux marks the pages clean, so a later sync succeeds without writing them. Returns the bytes that the disk lacks. */
  failSync(id: File, { upTo, range }: SyncScope, rng: Rng): ByteRange[] {
    const file = this.files.get(id);
    if (file === undefined || this.sabotage() !== undefined) return [];
    const [from, to] = range ?? [0, Infinity];
    this.held -= file.held;
    const ranges = file.drop(upTo, (dirty) => {
      const blocks = dirty.filter((block) => block * BLOCK < to && (block + 1) * BLOCK > from);
      return blocks.length < 2 || rng.int(2) === 0 ? blocks : [blocks[rng.int(blocks.length)]!];
    });
    this.held += file.held;
    // Count this as a change, so that the disk's crash states get new digests.
    this.lastNumber++;
    if (this.rules.revertsOnError) this.report([{ file: this.options.nameOf(id), ranges: file.evict() }]);
    if (file.isClean) this.files.delete(id);
    return ranges;
  }

  /** Half the time, evicts the pages that failed syncs marked clean, so that their old data reappears. */
  maybeEvict(rng: Rng): FileRanges[] {
    const files = [...this.files].filter(([, { dropped }]) => dropped.size > 0);
    if (files.length === 0 || rng.int(2) === 0) return [];
    const lost = files.map(([id, file]) => ({ file: this.options.nameOf(id), ranges: file.evict() }));
    for (const [id, { isClean }] of files) if (isClean) this.files.delete(id);
    return abridge(this.report(lost));
  }

  /** Commits the whole journal. */
  syncNames(): void {
    this.journal.commit(() => true);
  }

  /** Makes every unsynced change durable. */
  syncAll(): void {
    for (const file of [...this.files.keys()]) this.settle(file, () => true);
    this.syncNames();
  }

  /** Returns the files and bytes that a power loss could lose now. */
  unsyncedData(now = 0): FileRanges[] {
    this.writeBack(now);
    return mergeFiles(this.lostRanges(planPrefix(this, 0)));
  }

  /** Lists the states that a power loss could leave now. The `unseen` changes are not recorded yet, and apply only to this call. */
  crashStates(now = 0, unseen: readonly (readonly [File, DataChange])[] = []): CrashStates {
    this.writeBack(now);
    const count = this.lastNumber;
    for (const [id, change] of unseen)
      this.dirtyFileOf(id, change.file).add({ number: ++this.lastNumber, time: now, change });
    const { plans, isComplete } = listCrashStates(this, this.unsyncedNumbers(), this.lastNumber);
    for (const [id] of unseen) {
      this.files.get(id)?.takeAfter(count);
      if (this.files.get(id)?.isClean) this.files.delete(id);
    }
    this.lastNumber = count;
    return { digests: [...plans.keys()], isComplete };
  }

  /** Simulates a power loss. `state` selects one of `crashStates` instead of a random state. No program may have a file open. */
  losePower(
    fate: UnsyncedFate,
    rng: Rng,
    {
      now = 0,
      state,
      spares,
    }: { now?: number; state?: number | undefined; spares?: Spares | undefined } = {},
  ): PowerLoss {
    this.writeBack(now);
    if (spares !== undefined) this.writeBackFiles(spares);
    const held = [...this.files.values()].reduce((sum, file) => sum + file.held, 0);
    invariant(this.held === held, "a disk's undo data is the sum of that of its files", this.held, held);
    const numbers = this.unsyncedNumbers();
    const sabotage = this.sabotage();
    const crash = { fate, state, numbers, sabotage, latest: this.lastNumber, spared: this.spared };
    const { plan, isTorn } = chooseCrashPlan(this, crash, rng);
    const losses = [...this.files].flatMap(([id, file]) =>
      lossesOf(file, plan.files.get(id)!).map((loss) => ({ id, ...loss })),
    );
    const lost = this.lostRanges(plan);
    if (sabotage?.kind === 'ignore-fsync') {
      const latest = Math.max(0, ...this.ignored.values());
      const data = losses.filter(({ id, entry }) => entry.number <= (this.ignored.get(id) ?? 0));
      sabotage.onLoss(data.length + [...plan.lostNames].filter((number) => number <= latest).length);
    }
    this.ignored.clear();
    // Losing a change of size may also lose holes and reserved blocks.
    for (const { id, entry } of losses) if (isResize(entry)) this.options.space?.forget(id);
    const reverted = [...this.files].flatMap(([id, file]) => {
      const ranges = applyPlan(file, plan.files.get(id)!);
      if (file.isClean) this.files.delete(id);
      return ranges.length === 0 ? [] : [{ file: this.options.nameOf(id), ranges }];
    });
    this.held = 0;
    this.journal.crash(plan.lostNames);
    const all = mergeFiles([...lost, ...reverted]);
    for (const fileLoss of all) this.emit(fileLoss);
    const outcome = {
      unsynced: numbers.length,
      kept: numbers.length - plan.lostNames.size - losses.length,
      torn: isTorn ?? losses.some(({ isWhole }) => !isWhole),
    };
    invariant(outcome.kept >= 0, 'a power loss takes only unsynced changes', outcome.kept);
    if (all.length === 0) return outcome;
    return {
      ...outcome,
      lost: abridge(all),
      ...(reverted.length > 0 && { afterFailedSync: abridge(mergeFiles(reverted)) }),
    };
  }

  /** Makes durable the changes that the kernel's timers have written back by `now`. */
  writeBack(now: number): void {
    if (rollsBack(this.sabotage())) return;
    const { phase = 0 } = this.options;
    const { journalEvery, dataAfter } = this.rules;
    const committed = lastTick(journalEvery, phase, now);
    const flushed = lastTick(FLUSHER_INTERVAL, phase, now);
    const nextCommit = Number.isFinite(journalEvery) ? committed + journalEvery : Infinity;
    this.nextWriteBack = Math.min(flushed + FLUSHER_INTERVAL, nextCommit);
    this.journal.advance(now, this.lastNumber);
    this.journal.commit(({ time }) => time <= committed);
    const isExpired = ({ time }: Stamp) => time <= flushed - dataAfter;
    for (const [file, { changes }] of this.files)
      if (changes.length === 0 || isExpired(changes[0]!)) this.settle(file, isExpired);
  }

  /** Makes the data and the names of some files durable. */
  private writeBackFiles(isChosen: Spares): void {
    for (const id of [...this.files.keys()])
      if (isChosen(this.options.nameOf(id))) this.settle(id, () => true);
    const last = this.journal.names.findLast(({ change }) => change.path && isChosen(change.path()));
    if (last !== undefined) this.journal.commit(({ number }) => number <= last.number);
  }

  /** Returns the names and bytes that a plan loses. */
  private lostRanges(plan: CrashPlan<File>): FileRanges[] {
    const names = this.journal.names.flatMap(({ number, change }) =>
      plan.lostNames.has(number) && change.path !== undefined ? [{ file: change.path(), ranges: [] }] : [],
    );
    const data = [...this.files].flatMap(([id, file]) => {
      const losses = lossesOf(file, plan.files.get(id)!);
      return losses.length === 0
        ? []
        : [{ file: this.options.nameOf(id), ranges: losses.flatMap(({ ranges }) => ranges) }];
    });
    return [...names, ...data];
  }

  /** Reports the files that lost bytes to the observers, and returns them. */
  private report(files: readonly FileRanges[]): FileRanges[] {
    const lost = mergeFiles(files.filter(({ ranges }) => ranges.length > 0));
    for (const fileLoss of lost) this.emit(fileLoss);
    return lost;
  }

  private emit(lost: FileRanges): void {
    if (this.options.observers !== undefined)
      notify(this.options.observers, () => ({ call: 'lost', ...lost }));
  }

  private unsyncedNumbers(): number[] {
    const entries = [...this.journal.names, ...[...this.files.values()].flatMap(({ changes }) => changes)];
    return [...new Set(entries.map(({ number }) => number))].sort((a, b) => a - b);
  }

  private dirtyFileOf(id: File, bytes: FileBytes): DirtyFile {
    const file = this.files.get(id) ?? new DirtyFile(bytes);
    this.files.set(id, file);
    return file;
  }

  private flush({ flushed, upTo, sizeOnly }: FlushEntry<File>): void {
    const file = this.files.get(flushed);
    if (!sizeOnly) this.settle(flushed, ({ number }) => number <= upTo);
    else if (file !== undefined) file.syncedSize = Math.max(file.syncedSize, upTo);
  }

  /** Makes the leading changes of a file durable, and returns them. */
  private settle(id: File, isDurable: (entry: DataEntry) => boolean): readonly DataEntry[] {
    const file = this.files.get(id);
    if (file === undefined) return [];
    this.held -= file.held;
    const done = file.settle(isDurable);
    this.held += file.held;
    if (file.isClean) this.files.delete(id);
    this.recent.add(id, done);
    return done;
  }
}
