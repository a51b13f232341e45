import { survivors, tornBytes } from './disk.ts';
import { type Durability, FLUSHER_EVERY } from './durability.ts';
import type { UnsyncedFate } from './fault.ts';
import { type DataChange, heldBy } from './file-bytes.ts';
import type { Dice } from './random.ts';
import { type DiskSabotage, rollBack, rollsBack } from './sabotage/disk-sabotage.ts';

/** Outcome of a power loss. */
export interface PowerLoss {
  /** Changes that were not yet safe. */
  readonly unsynced: number;
  /** How many of them survived. */
  readonly kept: number;
  /** Whether the next one survived in part. */
  readonly torn: boolean;
}

/** Place of a change in the order of all changes of a disk, and the time at which it was made, ns. */
export interface Stamp {
  readonly number: number;
  readonly time: number;
}

/** A change of a name or of a file's attributes, with the means to undo it once all later ones are undone. */
export interface NameChange<File> {
  /** Folder that has the name; null when attributes changed. */
  readonly folder: File | null;
  /** Files that had the name or have it now, or whose attributes changed. */
  readonly files: readonly File[];
  /** The folder that was made, moved or removed, if it was one. */
  readonly movedFolder?: File | null;
  undo(): void;
  /** Called once it is safe, if it ever is. */
  committed?(): void;
}

type JournalEntry<File> = Stamp &
  (
    | { readonly change: NameChange<File> }
    /** The bytes of this file, as they were then, go to the disk before the journal gets so far. */
    | { readonly flushed: File }
  );

/** Bytes that are held at most to undo changes; beyond, all is written out, as a kernel does when memory runs short. */
const MAX_UNSYNCED = 512 * 2 ** 20;

/** Places that are drawn until one holds safe bytes. */
const FLIP_TRIES = 1000;

/**
 * Changes of a disk that a power loss can still take, in the order in which they were made. Every disk with files and
 * folders keeps one, whether its bytes are in memory or in real files; `File` is what identifies a file there. Programs
 * see each change at once. It is safe when it was synced, or when the kernel wrote it by itself, as `Durability` has it:
 * - The bytes and the size of a file are safe once that file was synced.
 * - Changes of names and attributes go into one journal. An fsync of any file or folder makes all earlier ones safe; an
 *   fdatasync does so only when its file has another size or is itself named in the journal.
 * - So a rename can be safe while the bytes of the renamed file are not: programs must sync the file before.
 *
 * Changes with one number are one: all survive, or none.
 */
export class UnsyncedChanges<File> {
  private readonly durability: Durability;
  /** Between 0 and 1: when in their periods the kernel's timers fire. */
  private readonly phase: number;
  private journal: JournalEntry<File>[] = [];
  private readonly data = new Map<File, (Stamp & { readonly change: DataChange })[]>();
  private held = 0;
  private count = 0;
  private nextWriteBack = 0;
  private readonly sabotage: () => DiskSabotage | undefined;
  /** For each file, the latest change that an ignored sync should have made safe. */
  private readonly ignored = new Map<File, number>();
  /** The latest change that was made before any sabotage. */
  private spared = 0;

  constructor(durability: Durability, phase = 0, sabotage: () => DiskSabotage | undefined = () => undefined) {
    this.sabotage = sabotage;
    this.durability = durability;
    this.phase = phase;
  }

  /** How many changes there have been: a sync that begins now makes these safe. */
  get latest(): number {
    return this.count;
  }

  /** Number and time of the next change. The time matters only where the kernel writes by itself. */
  stamp(now = 0): Stamp {
    if (now >= this.nextWriteBack) this.writeBack(now);
    if (this.sabotage() === undefined) this.spared = this.count + 1;
    return { number: ++this.count, time: now };
  }

  addName({ number, time }: Stamp, change: NameChange<File>): void {
    this.journal.push({ number, time, change });
  }

  addData({ number, time }: Stamp, file: File, change: DataChange): void {
    const changes = this.data.get(file) ?? [];
    this.data.set(file, changes);
    changes.push({ number, time, change });
    this.held += heldBy(change);
    if (this.held > MAX_UNSYNCED) this.syncAll();
  }

  /** From now on the journal gets no further before the file's bytes, as they are, are on the disk. */
  flushWithJournal(file: File, now: number): void {
    if (this.data.has(file)) this.journal.push({ flushed: file, number: this.count, time: now });
  }

  hasData(file: File): boolean {
    return this.data.has(file);
  }

  /** The bytes of a file to which nothing leads any more: no power loss can bring them back. */
  forgetData(file: File): void {
    this.syncData(file, () => true);
  }

  /** An fsync or fdatasync of a file or folder is over that began when `upTo` was the latest change. */
  sync(file: File, upTo: number, dataOnly: boolean): void {
    const sabotage = this.sabotage();
    if (sabotage !== undefined) {
      this.ignored.set(file, upTo);
      sabotage.onIgnored();
      return;
    }
    const isSafe = ({ number }: Stamp) => number <= upTo;
    const isResized = this.syncData(file, isSafe);
    if (!this.durability.oneJournal) this.commitOwn(file, upTo);
    else if (!dataOnly || isResized || this.journal.some((entry) => filesOf(entry).includes(file)))
      this.commit(isSafe);
  }

  /** The whole journal is on the disk. */
  syncNames(): void {
    this.commit(() => true);
  }

  /** Everything is safe. */
  syncAll(): void {
    for (const file of [...this.data.keys()]) this.syncData(file, () => true);
    this.syncNames();
  }

  /** Undoes what the power loss takes. No program lives on that has a file open. */
  losePower(fate: UnsyncedFate, dice: Dice, now = 0): PowerLoss {
    this.writeBack(now);
    const written = new Map<number, File>();
    for (const [file, changes] of this.data) for (const { number } of changes) written.set(number, file);
    const named = this.journal.filter((entry) => 'change' in entry).map(({ number }) => number);
    const inOrder = [...new Set([...named, ...written.keys()])].sort((a, b) => a - b);
    const sabotage = this.sabotage();
    const { whole, torn } = rollsBack(sabotage)
      ? rollBack(sabotage, inOrder.length, inOrder.filter((number) => number <= this.spared).length)
      : survivors(fate, inOrder.length, dice);
    if (sabotage?.kind === 'ignore-fsync') sabotage.onLoss(this.countSynced(inOrder.slice(whole), written));
    this.ignored.clear();
    let tears = false;
    for (const number of inOrder.slice(whole).reverse()) {
      const file = written.get(number);
      if (file === undefined) {
        this.undoNames(number);
        continue;
      }
      const { change } = this.data.get(file)!.pop()!;
      const { at, length } = change;
      tears = torn && number === inOrder[whole] && length > 0;
      change.undo(tears ? tornBytes(at, length, dice) : 0);
    }
    // What survived is on the disk now.
    this.syncAll();
    return { unsynced: inOrder.length, kept: whole, torn: tears };
  }

  /** How many of these changes an ignored sync covered. `written`: the files of those that changed data. */
  private countSynced(numbers: readonly number[], written: ReadonlyMap<number, File>): number {
    const latest = [...this.ignored.values()].reduce((a, b) => Math.max(a, b), 0);
    const upTo = (file: File | undefined) => (file === undefined ? latest : (this.ignored.get(file) ?? 0));
    return numbers.filter((number) => number <= upTo(written.get(number))).length;
  }

  /** Draws a bit of a safe byte in one of these files; null when none is found. */
  drawSafeBit<F extends { readonly id: File; readonly size: number }>(
    files: readonly F[],
    dice: Dice,
  ): { readonly in: F; readonly at: number; readonly bit: number } | null {
    for (let tries = files.length === 0 ? 0 : FLIP_TRIES; tries > 0; tries--) {
      const file = files[dice.int(files.length)]!;
      const at = dice.int(file.size);
      if (this.isSafe(file.id, at)) return { in: file, at, bit: dice.int(8) };
    }
    return null;
  }

  /** Writes what the kernel has written by itself until now. */
  writeBack(now: number): void {
    if (rollsBack(this.sabotage())) return;
    const { journalEvery, dataAfter } = this.durability;
    const journalled = latestOf(journalEvery, this.phase, now);
    const flushed = latestOf(FLUSHER_EVERY, this.phase, now);
    this.nextWriteBack = flushed + FLUSHER_EVERY;
    this.commit(({ time }) => time <= journalled);
    for (const file of [...this.data.keys()]) this.syncData(file, ({ time }) => time <= flushed - dataAfter);
  }

  /** Whether the byte at `at` is on the disk as programs see it. */
  private isSafe(file: File, at: number): boolean {
    return (this.data.get(file) ?? []).every(
      ({ change }) =>
        at < Math.min(change.sizeBefore, change.sizeAfter) &&
        (at < change.at || at >= change.at + change.length),
    );
  }

  /** The file's first changes, as long as `isSafe` holds, are on the disk. Returns whether its size was among them. */
  private syncData(file: File, isSafe: (stamp: Stamp) => boolean): boolean {
    const changes = this.data.get(file) ?? [];
    const done = takeWhile(changes, isSafe);
    if (changes.length === 0) this.data.delete(file);
    for (const { change } of done) this.held -= heldBy(change);
    return done.some(({ change }) => change.sizeBefore !== change.sizeAfter);
  }

  /** The journal is on the disk as far as `isSafe` holds. */
  private commit(isSafe: (stamp: Stamp) => boolean): void {
    this.finish(takeWhile(this.journal, isSafe));
  }

  private finish(entries: readonly JournalEntry<File>[]): void {
    for (const entry of entries)
      if ('change' in entry) entry.change.committed?.();
      else this.syncData(entry.flushed, ({ number }) => number <= entry.number);
  }

  /**
   * Without a journal: the names in a folder, or the attributes of a file. A folder that came from elsewhere brings its
   * earlier moves with it, so that it is never in two places.
   */
  private commitOwn(synced: File, upTo: number): void {
    const safe = new Set<number>();
    const moved = new Set<File>();
    for (const entry of this.journal.toReversed()) {
      if (entry.number > upTo || !('change' in entry)) continue;
      const { folder, files, movedFolder = null } = entry.change;
      const isOwn = folder === null ? files.includes(synced) : folder === synced;
      if (!isOwn && (movedFolder === null || !moved.has(movedFolder))) continue;
      safe.add(entry.number);
      if (movedFolder !== null) moved.add(movedFolder);
    }
    this.finish(this.journal.filter(({ number }) => safe.has(number)));
    this.journal = this.journal.filter(({ number }) => !safe.has(number));
  }

  private undoNames(number: number): void {
    while ((this.journal.at(-1)?.number ?? -1) >= number) {
      const entry = this.journal.pop()!;
      if ('change' in entry) entry.change.undo();
    }
  }
}

function filesOf<File>(entry: JournalEntry<File>): readonly File[] {
  return 'change' in entry ? entry.change.files : [entry.flushed];
}

/** Removes the first of `changes`, as long as `isSafe` holds, and returns them. */
function takeWhile<C extends Stamp>(changes: C[], isSafe: (stamp: Stamp) => boolean): C[] {
  const stay = changes.findIndex((change) => !isSafe(change));
  return changes.splice(0, stay === -1 ? changes.length : stay);
}

/** When a timer last fired that does so every `period`; before all time if it didn't. */
function latestOf(period: number, phase: number, now: number): number {
  if (!Number.isFinite(period)) return Number.NEGATIVE_INFINITY;
  return Math.floor(now / period - phase) * period + Math.floor(phase * period);
}
