import { type DataChange, type FileBytes, undoBytesOf } from '../file-bytes.ts';
import { invariant } from '../invariant.ts';
import type { ByteRange } from './disk-event.ts';

/** The unit in which the page cache is written back. */
export const BLOCK = 4096;

/** The unit that a disk writes atomically. */
export const SECTOR = 512;

/** The position of a change among all changes of a disk, and its time in ns. */
export interface Stamp {
  readonly number: number;
  readonly time: number;
}

export interface DataEntry extends Stamp {
  readonly change: DataChange;
}

/** Removes the leading entries for which `predicate` is true, and returns them. */
export function takeWhile<Entry>(entries: Entry[], predicate: (entry: Entry) => boolean): Entry[] {
  const firstKept = entries.findIndex((entry) => !predicate(entry));
  return entries.splice(0, firstKept === -1 ? entries.length : firstKept);
}

/** Returns the numbers of the blocks that a byte range touches. */
export function blocksOf({ at, length }: Pick<DataChange, 'at' | 'length'>): number[] {
  const first = Math.floor(at / BLOCK);
  return Array.from(
    { length: length === 0 ? 0 : Math.ceil((at + length) / BLOCK) - first },
    (_, i) => first + i,
  );
}

export function isResize({ change }: DataEntry): boolean {
  return change.sizeBefore !== change.sizeAfter;
}

/** Whether the change truncated the file within or before this block. */
export function truncates({ change }: DataEntry, block: number): boolean {
  return change.sizeAfter < change.sizeBefore && change.sizeAfter < (block + 1) * BLOCK;
}

/** Undoes writes in a copy of one block. */
export function undoInBlock(bytes: Uint8Array, block: number, writes: readonly DataEntry[]): void {
  const start = block * BLOCK;
  for (const { change } of writes.toReversed()) {
    const from = Math.max(change.at, start);
    const to = Math.min(change.at + change.length, start + BLOCK);
    bytes.fill(0, from - start, to - start);
    bytes.set(change.before.subarray(from - change.at, to - change.at), from - start);
  }
}

/** A file whose content in the page cache differs from its content on the disk. */
export class DirtyFile {
  readonly bytes: FileBytes;
  /** Unsynced changes, oldest first. */
  readonly changes: DataEntry[] = [];
  /** For blocks that a range sync covered: the number of the latest change that is durable in the block. */
  readonly syncedBlocks = new Map<number, number>();
  /** The sequence number of the latest change whose file size is durable, even though some of its data may not be. */
  syncedSize = 0;
  /** Blocks that a failed fsync marked clean without writing them, each with its content on the disk. */
  readonly dropped = new Map<number, Uint8Array>();
  /** Blocks that cannot be read until they are overwritten. */
  readonly unreadable = new Set<number>();
  /** Bytes of memory held to undo `changes`. */
  held = 0;
  private lastResize = 0;
  private index: Map<number, DataEntry[]> | null = null;

  constructor(bytes: FileBytes) {
    this.bytes = bytes;
  }

  get isClean(): boolean {
    return this.changes.length + this.dropped.size + this.unreadable.size === 0;
  }

  /** The unsynced writes to each block, oldest first. */
  get writesByBlock(): ReadonlyMap<number, readonly DataEntry[]> {
    if (this.index !== null) return this.index;
    this.index = new Map();
    for (const entry of this.changes)
      for (const block of blocksOf(entry.change)) {
        const writes = this.index.get(block) ?? [];
        this.index.set(block, writes);
        writes.push(entry);
      }
    return this.index;
  }

  get truncations(): DataEntry[] {
    return this.changes.filter(({ change }) => change.sizeAfter < change.sizeBefore);
  }

  add(entry: DataEntry): void {
    const last = this.changes.at(-1)?.number ?? 0;
    invariant(entry.number >= last, 'the unsynced changes of a file are in order', entry.number, last);
    this.changes.push(entry);
    this.held += undoBytesOf(entry.change);
    this.index = null;
    if (isResize(entry)) this.lastResize = entry.number;
    const { at, length, sizeAfter } = entry.change;
    for (const block of this.unreadable)
      if (sizeAfter <= block * BLOCK || (at < (block + 1) * BLOCK && at + length > block * BLOCK))
        this.unreadable.delete(block);
  }

  /** Removes the changes after `number` from the list, and returns them. They are not undone. */
  takeAfter(number: number): DataEntry[] {
    const first = this.changes.findLastIndex((entry) => entry.number <= number) + 1;
    return this.releaseUndoData(this.changes.splice(first));
  }

  /** Makes the leading changes durable, and returns them. A write repairs a dropped block, because the whole block is written again. */
  settle(isDurable: (entry: DataEntry) => boolean): DataEntry[] {
    const done = this.releaseUndoData(takeWhile(this.changes, isDurable));
    if (this.dropped.size > 0)
      for (const entry of done) {
        for (const block of blocksOf(entry.change)) this.dropped.delete(block);
        this.truncateDropped(entry);
      }
    return done;
  }

  /**
   * Syncs a byte range and the file size, as of change `upTo`. Returns the sequence number of the latest resize
   * that this made durable, or 0.
   */
  syncRange([from, to]: ByteRange, upTo: number): number {
    const wasResized = this.changes.length > 0 && this.lastResize > this.syncedSize;
    this.syncedSize = Math.max(this.syncedSize, upTo);
    for (const block of blocksOf({ at: from, length: Math.max(0, Math.min(to, this.bytes.size) - from) }))
      this.syncedBlocks.set(block, Math.max(upTo, this.syncedBlocks.get(block) ?? 0));
    return wasResized ? Math.min(this.lastResize, upTo) : 0;
  }

  /** Whether range syncs have covered all of a change. */
  isCovered({ number, change }: DataEntry): boolean {
    return (
      number <= this.syncedSize &&
      blocksOf(change).every((block) => number <= (this.syncedBlocks.get(block) ?? 0))
    );
  }

  /**
   * Marks the changes up to `upTo` clean, as a failed fsync does, although the blocks that `choose` selects were not written.
   * Returns the bytes that did not reach the disk.
   */
  drop(upTo: number, choose: (blocks: readonly number[]) => readonly number[]): ByteRange[] {
    const { truncations } = this;
    const dirtyWrites = (block: number): DataEntry[] => {
      const truncation = truncations.findLast((entry) => truncates(entry, block))?.number ?? 0;
      const durable = Math.max(truncation, this.syncedBlocks.get(block) ?? 0);
      return this.writesByBlock.get(block)!.filter(({ number }) => number > durable);
    };
    const dirty = [...this.writesByBlock.keys()].filter(
      (block) => (dirtyWrites(block)[0]?.number ?? Infinity) <= upTo,
    );
    const failed = choose(dirty).map((block) => {
      const onDisk = this.readBlock(block);
      const writes = dirtyWrites(block);
      undoInBlock(onDisk, block, writes);
      // Keep the on-disk content from an earlier failed fsync, unless the block was truncated or synced since.
      const earlier =
        writes.length === this.writesByBlock.get(block)!.length ? this.dropped.get(block) : undefined;
      const isTruncated = truncations.some((entry) => truncates(entry, block));
      return { block, onDisk: isTruncated ? onDisk : (earlier ?? onDisk), writes };
    });
    this.settle(({ number }) => number <= upTo);
    for (const { block, onDisk } of failed) this.dropped.set(block, onDisk);
    return failed.flatMap(({ block, writes }) => writes.map(({ change }) => rangeIn(block, change)));
  }

  /** Evicts the dropped blocks that are not dirty again, so that reads return what is on the disk. Returns the bytes that changed. */
  evict(): ByteRange[] {
    const { truncations } = this;
    const isDirty = (block: number) =>
      this.writesByBlock.has(block) || truncations.some((entry) => truncates(entry, block));
    return [...this.dropped].flatMap(([block, onDisk]): ByteRange[] => {
      if (isDirty(block)) return [];
      this.dropped.delete(block);
      const cached = this.bytes.copy(block * BLOCK, BLOCK);
      const first = cached.findIndex((byte, i) => byte !== onDisk[i]);
      if (first === -1) return [];
      const last = cached.findLastIndex((byte, i) => byte !== onDisk[i]);
      this.writeBlock(block, onDisk);
      return [[block * BLOCK + first, block * BLOCK + last + 1]];
    });
  }

  /** Returns a whole block as programs see it now, padded with zeros. */
  readBlock(block: number): Uint8Array {
    const bytes = new Uint8Array(BLOCK);
    bytes.set(this.bytes.copy(block * BLOCK, BLOCK));
    return bytes;
  }

  /** Overwrites a block without changing the file's size. */
  writeBlock(block: number, bytes: Uint8Array): void {
    this.bytes.write(bytes.subarray(0, Math.max(0, this.bytes.size - block * BLOCK)), block * BLOCK);
  }

  /** Applies a durable truncation to the dropped blocks. */
  truncateDropped(entry: DataEntry): void {
    for (const [block, onDisk] of this.dropped)
      if (truncates(entry, block)) onDisk.fill(0, Math.max(0, entry.change.sizeAfter - block * BLOCK));
  }

  private releaseUndoData(entries: DataEntry[]): DataEntry[] {
    for (const { change } of entries) this.held -= undoBytesOf(change);
    if (entries.length > 0) this.index = null;
    if (this.changes.length === 0) this.syncedBlocks.clear();
    invariant(this.changes.length > 0 || this.held === 0, 'a synced file holds no undo data', this.held);
    return entries;
  }
}

/** Returns the byte range of a write, clipped to a block. */
export function rangeIn(block: number, { at, length }: DataChange): ByteRange {
  return [Math.max(at, block * BLOCK), Math.min(at + length, (block + 1) * BLOCK)];
}
