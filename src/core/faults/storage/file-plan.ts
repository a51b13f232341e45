import type { Durability } from '../durability.ts';
import { invariant } from '../invariant.ts';
import {
  BLOCK,
  blocksOf,
  type DataEntry,
  type DirtyFile,
  isResize,
  rangeIn,
  SECTOR,
  truncates,
  undoInBlock,
} from './dirty-file.ts';
import type { ByteRange } from './disk-event.ts';

/** Makes the choices that a file system leaves open in a power loss. */
export interface Chooser {
  /**
   * Picks a version and returns its index. Each version is given as the sequence number of its latest change;
   * index 0 is the durable version.
   */
  pick(versions: readonly number[]): number;
  /** Given the sectors being `written`, picks the sectors that keep their previous content. Both sets are bit masks. */
  tear(written: number): number;
}

/** The state in which a power loss leaves one file. */
export interface FilePlan {
  /** Changes from this number on are lost, unless `blocks` says otherwise. */
  readonly lostFrom: number;
  readonly size: number;
  /**
   * For each block below `size`: how many of its writes survive (`kept`), and a mask of the sectors that missed
   * the last surviving write (`torn`).
   */
  readonly blocks: ReadonlyMap<number, { readonly kept: number; readonly torn: number }> | null;
  /** How many leading bytes of change `lostFrom` survive. */
  readonly tornBytes?: number;
}

/** Bounds that the journal sets for a file. */
export interface FileBounds {
  /** A surviving journal entry forced the file's data to disk up to this change. */
  readonly flushed: number;
  /** A surviving journal entry forced the file's size to disk as of this change. */
  readonly sized: number;
  /** The first lost journal entry. The file size is journaled metadata, so resizes from this change on are lost. */
  readonly journalEnd: number;
}

/** Chooses a size, and a version of each block, within the rules of the file system. */
export function planFile(file: DirtyFile, rules: Durability, bounds: FileBounds, chooser: Chooser): FilePlan {
  const sizes = sizeVersions(
    file,
    Math.max(bounds.flushed, bounds.sized, file.syncedSize),
    bounds.journalEnd,
  );
  const { number: sized, size } = sizes[chooser.pick(sizes.map(({ number }) => number))]!;
  const { truncations } = file;
  const blocks = new Map<number, { kept: number; torn: number }>();
  for (const [block, writes] of file.writesByBlock) {
    if (block * BLOCK >= size) continue;
    const end = (block + 1) * BLOCK;
    // A truncation frees blocks. Data written before a surviving truncation cannot reappear, and data written after
    // a lost truncation cannot appear.
    const truncationNumbers = truncations
      .filter((entry) => truncates(entry, block))
      .map(({ number }) => number);
    const ceiling = truncationNumbers.find((number) => number > sized) ?? Infinity;
    const precedesSize =
      rules.sizeFollows === 'all blocks' || (rules.sizeFollows === 'last block' && end >= size);
    const appended = writes.findLast(
      ({ number, change }) => number <= sized && change.sizeBefore < Math.min(end, change.sizeAfter),
    );
    const floor = Math.max(
      bounds.flushed,
      file.syncedBlocks.get(block) ?? 0,
      truncationNumbers.findLast((number) => number <= sized) ?? 0,
      precedesSize ? (appended?.number ?? 0) : 0,
    );
    const minKept = writes.findLastIndex(({ number }) => number <= floor) + 1;
    const maxKept = writes.findLastIndex(({ number, change }) => number < ceiling && change.at < size) + 1;
    const kept = minKept + chooser.pick([0, ...writes.slice(minKept, maxKept).map(({ number }) => number)]);
    const mayTear = rules.tearsBlocks && kept > minKept;
    blocks.set(block, { kept, torn: mayTear ? chooser.tear(sectorsOf(block, writes[kept - 1]!, size)) : 0 });
  }
  const lostFrom = file.changes.find((entry) => entry.number > sized && isResize(entry))?.number ?? Infinity;
  return { lostFrom, size, blocks };
}

/** Returns the plan in which exactly the changes before `lostFrom` survive. */
export function prefixPlan({ changes, bytes }: DirtyFile, lostFrom: number): FilePlan {
  return {
    lostFrom,
    size: changes.find(({ number }) => number >= lostFrom)?.change.sizeBefore ?? bytes.size,
    blocks: null,
  };
}

/** Returns the sizes that the file may have on the disk. A long append may end at any block boundary. */
function sizeVersions(
  { changes, bytes }: DirtyFile,
  durable: number,
  end: number,
): { number: number; size: number }[] {
  let versions = [{ number: 0, size: changes[0]?.change.sizeBefore ?? bytes.size }];
  for (const { number, change } of changes.filter(isResize)) {
    if (number <= durable) versions = [];
    else if (number >= end) break;
    else
      for (const block of blocksOf(change).slice(1))
        if (block * BLOCK > change.sizeBefore) versions.push({ number, size: block * BLOCK });
    versions.push({ number, size: change.sizeAfter });
  }
  return versions;
}

/** Returns the sectors of a block that a write touches below `size`, as a bit mask. */
function sectorsOf(block: number, { change }: DataEntry, size: number): number {
  const [from, to] = rangeIn(block, change);
  const first = Math.floor((from - block * BLOCK) / SECTOR);
  const end = Math.ceil((Math.min(to, size) - block * BLOCK) / SECTOR);
  return end <= first ? 0 : (1 << end) - (1 << first);
}

/** The part of one change that a plan loses. */
export interface ChangeLoss {
  readonly entry: DataEntry;
  readonly ranges: readonly ByteRange[];
  /** Whether nothing of the change survives. */
  readonly isWhole: boolean;
}

/** Returns the changes that a plan loses, in whole or in part. */
export function lossesOf(file: DirtyFile, { lostFrom, size, blocks, tornBytes = 0 }: FilePlan): ChangeLoss[] {
  const lastKeptResize = file.changes.findLast((entry) => entry.number < lostFrom && isResize(entry));
  const lostIn = (entry: DataEntry, block: number): ByteRange[] => {
    const [from, to] = rangeIn(block, entry.change);
    const { kept = 0, torn = 0 } = blocks!.get(block) ?? {};
    // A surviving truncation removed these bytes, not the power loss.
    const isCutOff = lastKeptResize !== undefined && entry.number < lastKeptResize.number && from >= size;
    const last = file.writesByBlock.get(block)![kept - 1];
    if (isCutOff) return [];
    if (last === undefined || entry.number > last.number) return [[from, to]];
    const beyond: ByteRange[] =
      to > size && entry.number >= (lastKeptResize?.number ?? 0) ? [[Math.max(from, size), to]] : [];
    return entry === last ? [...beyond, ...tornRanges(block, torn, from, Math.min(to, size))] : beyond;
  };
  return file.changes.flatMap((entry): ChangeLoss[] => {
    const { at, length } = entry.change;
    const losesSize = isResize(entry) && entry.number >= lostFrom;
    const from = at + (entry.number === lostFrom ? tornBytes : 0);
    const suffix: ByteRange[] = entry.number >= lostFrom && length > 0 ? [[from, at + length]] : [];
    const ranges = blocks === null ? suffix : blocksOf(entry.change).flatMap((block) => lostIn(entry, block));
    if (ranges.length === 0 && !losesSize) return [];
    const lostBytes = ranges.reduce((sum, [begin, end]) => sum + end - begin, 0);
    return [{ entry, ranges, isWhole: lostBytes === length && losesSize === isResize(entry) }];
  });
}

function tornRanges(block: number, torn: number, from: number, to: number): ByteRange[] {
  return tornSectors(torn).map((offset) => {
    const start = block * BLOCK + offset;
    return [Math.max(from, start), Math.min(to, start + SECTOR)];
  });
}

/** The offsets of the sectors in a mask. */
function tornSectors(mask: number): number[] {
  const offsets: number[] = [];
  for (let i = 0; mask >> i !== 0; i++) if ((mask >> i) & 1) offsets.push(i * SECTOR);
  return offsets;
}

/** Puts a file into the planned state, which is then durable. Returns the bytes that revert because of an earlier failed fsync. */
export function applyPlan(file: DirtyFile, { lostFrom, size, blocks, tornBytes = 0 }: FilePlan): ByteRange[] {
  const { writesByBlock } = file;
  const undoAfter = (number: number): void => {
    for (const { number: undone, change } of file.takeAfter(number).reverse())
      change.undo(undone === lostFrom ? tornBytes : 0);
  };
  // Undo the changes in one backward pass, and copy each block that needs a different version when the pass reaches it.
  const blocksToCopy = [...(blocks ?? [])].flatMap(([block, { kept, torn }]) => {
    const writes = writesByBlock.get(block)!;
    const present = Math.max(kept, writes.findLastIndex(({ number }) => number < lostFrom) + 1);
    const copyAfter = Math.max(lostFrom - 1, writes[kept - 1]?.number ?? 0);
    if (kept === present && torn === 0 && !(copyAfter >= lostFrom && Number.isFinite(lostFrom))) return [];
    return [
      {
        block,
        moment: copyAfter,
        torn,
        last: writes.slice(kept - 1, kept),
        surplus: writes.slice(kept, present),
      },
    ];
  });
  const contents = blocksToCopy
    .sort((a, b) => (a.moment === b.moment ? 0 : b.moment - a.moment))
    .map(({ block, moment: copyAfter, torn, last, surplus }) => {
      undoAfter(copyAfter);
      const bytes = file.readBlock(block);
      undoInBlock(bytes, block, surplus);
      if (torn === 0) return { block, bytes };
      const previous = bytes.slice();
      undoInBlock(previous, block, last);
      for (const at of tornSectors(torn)) bytes.set(previous.subarray(at, at + SECTOR), at);
      return { block, bytes };
    });
  undoAfter(lostFrom - 1);
  if (blocks !== null && file.bytes.size !== size) file.bytes.resize(size);
  for (const { block, bytes } of contents) file.writeBlock(block, bytes);
  if (blocks === null) file.settle(() => true);
  else {
    for (const entry of file.takeAfter(0)) file.truncateDropped(entry);
    for (const [block, { kept }] of blocks) if (kept > 0) file.dropped.delete(block);
  }
  invariant(file.changes.length === 0, 'a power loss leaves no unsynced change', file.changes.length);
  return file.evict();
}
