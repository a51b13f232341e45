import type { SpaceCall, SpaceRules } from '../durability.ts';
import type { DataChange } from '../file-bytes.ts';
import type { Rng } from '../random.ts';
import { BlockSet } from './block-set.ts';
import { BLOCK } from './dirty-file.ts';

/** The holes and preallocated blocks of a file. */
interface Layout {
  /** Blocks below the file's size that have no space allocated. */
  readonly holes: BlockSet;
  /** Unwritten blocks that `fallocate` has reserved. They may lie beyond the file's size. */
  readonly reserved: BlockSet;
}

/** The state of one period in which the disk is full. The probabilities are chosen at random for each period. */
interface FullPeriod {
  /** The probability that a call fails for lack of room for metadata. */
  readonly metadataFailureProbability: number;
  /** The probability that a freed block is still free when a program needs it. Otherwise the program that filled the disk has taken it. */
  readonly reuseProbability: number;
  /** The number of blocks that were freed in this period and not yet reused. */
  freedBlocks: number;
}

/** The candidates for the probabilities of a `FullPeriod`. A repeated value is chosen more often. */
const METADATA_FAILURE_PROBABILITIES = [0, 0.5, 1];
const REUSE_PROBABILITIES = [0, 0, 0.5, 1];

/** The number of blocks that hold this many bytes. */
const blocksIn = (bytes: number): number => Math.ceil(bytes / BLOCK);

/**
 * Simulates a full disk: decides which file system calls fail with ENOSPC. It tracks which blocks of each file are
 * allocated, since overwriting an allocated block usually needs no new space. It uses random numbers only while the
 * disk is full.
 *
 * Sizes, lengths and the offset `at` are in bytes. `from` and `to` are block numbers, with `to` exclusive.
 */
export class DiskSpace<File> {
  private readonly rules: SpaceRules;
  private readonly random: Rng;
  private readonly layouts = new Map<File, Layout>();
  private isFull = false;
  private currentPeriod: FullPeriod | null = null;

  constructor(rules: SpaceRules, random: Rng) {
    this.rules = rules;
    this.random = random;
  }

  setFull(isFull: boolean): void {
    this.isFull = isFull;
    if (!isFull) this.currentPeriod = null;
  }

  /** Returns how many leading bytes of a write at offset `at` fit on the disk. */
  admit(file: File, fileSize: number, at: number, length: number): number {
    if (!this.isFull) return length;
    if (length === 0) return 0;
    const layout = this.layouts.get(file);
    for (let block = Math.floor(at / BLOCK); block < blocksIn(at + length); block++) {
      if (layout?.reserved.has(block)) continue;
      const isNew = block >= blocksIn(fileSize) || layout?.holes.has(block);
      // A copy-on-write overwrite needs a free block, but also frees the block that it replaces.
      const fits = isNew ? this.takeFreedBlocks(1) : !this.rules.copiesOnWrite || this.takeFreedBlocks(1, 0);
      if (!fits) return Math.max(0, block * BLOCK - at);
    }
    return length;
  }

  /** Whether a write of `length` bytes fails with ENOSPC. `admittedBytes` is the result of `admit`. */
  writeFails(length: number, admittedBytes: number): boolean {
    return this.isFull && admittedBytes === 0 && length > 0;
  }

  /** Whether a call that needs room for metadata fails with ENOSPC. */
  callFails(call: SpaceCall): boolean {
    if (!this.isFull) return false;
    if (this.rules.mayFail.includes(call))
      return this.random.float() < this.fullPeriod.metadataFailureProbability;
    // A directory that does not fit into its inode needs a block.
    return call === 'mkdir' && !this.takeFreedBlocks(1);
  }

  /** Reserves the blocks of a range, as `fallocate` does. Returns false if that fails with ENOSPC. */
  allocate(file: File, fileSize: number, at: number, length: number): boolean {
    const [from, to] = [Math.floor(at / BLOCK), blocksIn(at + length)];
    const { holes, reserved } = this.layoutOf(file);
    const firstBlockPastEnd = Math.min(to, Math.max(from, blocksIn(fileSize)));
    const neededBlocks =
      holes.count(from, to) + to - firstBlockPastEnd - reserved.count(firstBlockPastEnd, to);
    if (
      this.isFull &&
      (this.callFails('allocate') || (neededBlocks > 0 && !this.takeFreedBlocks(neededBlocks)))
    )
      return false;
    for (const [begin, end] of holes.within(from, to)) reserved.add(begin, end);
    holes.delete(from, to);
    reserved.add(firstBlockPastEnd, to);
    return true;
  }

  /** Returns the size of a file after `allocate` has failed for a range that begins at offset `at`. */
  sizeAfterFailedAllocate(fileSize: number, at: number, length: number): number {
    const endOfBlocks = blocksIn(fileSize) * BLOCK;
    if (!this.rules.growsOnFailedAllocate || at >= endOfBlocks) return fileSize;
    return Math.max(fileSize, Math.min(endOfBlocks, at + length));
  }

  /** Records a write or a change of size. */
  changed(
    file: File,
    { at, length, sizeBefore, sizeAfter }: Omit<DataChange, 'file' | 'before' | 'undo'>,
  ): void {
    const [oldEndBlock, firstWrittenBlock] = [
      blocksIn(sizeBefore),
      length === 0 ? blocksIn(at) : Math.floor(at / BLOCK),
    ];
    if (sizeAfter < sizeBefore) this.deallocate(file, blocksIn(sizeAfter), Infinity, sizeBefore);
    const layout = firstWrittenBlock > oldEndBlock ? this.layoutOf(file) : this.layouts.get(file);
    if (layout === undefined) return;
    const { holes, reserved } = layout;
    // A gap between the old end of the file and the write becomes a hole, except for its reserved blocks.
    holes.add(oldEndBlock, firstWrittenBlock);
    for (const [from, to] of firstWrittenBlock > oldEndBlock
      ? reserved.within(oldEndBlock, firstWrittenBlock)
      : [])
      holes.delete(from, to);
    if (length > 0)
      for (const blocks of [holes, reserved]) blocks.delete(firstWrittenBlock, blocksIn(at + length));
    if (holes.isEmpty && reserved.isEmpty) this.layouts.delete(file);
  }

  /** Records that the whole blocks of a range have become a hole. */
  punched(file: File, fileSize: number, at: number, length: number): void {
    const [from, to] = [blocksIn(at), Math.floor((at + length) / BLOCK)];
    this.deallocate(file, from, to, fileSize);
    this.layoutOf(file).holes.add(from, Math.min(to, blocksIn(fileSize)));
  }

  /** Records that a file was unlinked. Its blocks count as freed, but a program that has it open can still overwrite them. */
  removed(file: File, fileSize: number): void {
    this.countFreedBlocks(file, 0, blocksIn(fileSize));
    this.forget(file);
  }

  /** The number of bytes that `allocate` has reserved beyond a file's last block. */
  reservedPastEnd(file: File, fileSize: number): number {
    return BLOCK * (this.layouts.get(file)?.reserved.count(blocksIn(fileSize), Infinity) ?? 0);
  }

  /** Whether a file has holes or reserved blocks. */
  hasLayout(file: File): boolean {
    return this.layouts.has(file);
  }

  /** Discards a file's layout, so that all blocks below the file's size count as written. */
  forget(file: File): void {
    this.layouts.delete(file);
  }

  private get fullPeriod(): FullPeriod {
    const { random } = this;
    this.currentPeriod ??= {
      metadataFailureProbability:
        METADATA_FAILURE_PROBABILITIES[random.int(METADATA_FAILURE_PROBABILITIES.length)]!,
      reuseProbability: REUSE_PROBABILITIES[random.int(REUSE_PROBABILITIES.length)]!,
      freedBlocks: 0,
    };
    return this.currentPeriod;
  }

  /** Whether enough freed blocks are available. If so, subtracts `consumed` from the count of freed blocks. */
  private takeFreedBlocks(neededBlocks: number, consumed = neededBlocks): boolean {
    const { fullPeriod } = this;
    if (fullPeriod.freedBlocks < neededBlocks || this.random.float() >= fullPeriod.reuseProbability)
      return false;
    fullPeriod.freedBlocks -= consumed;
    return true;
  }

  private deallocate(file: File, from: number, to: number, fileSize: number): void {
    this.countFreedBlocks(file, from, Math.min(to, blocksIn(fileSize)));
    const layout = this.layouts.get(file);
    layout?.holes.delete(from, to);
    layout?.reserved.delete(from, to);
  }

  private countFreedBlocks(file: File, from: number, to: number): void {
    if (!this.isFull || from >= to) return;
    this.fullPeriod.freedBlocks += to - from - (this.layouts.get(file)?.holes.count(from, to) ?? 0);
  }

  private layoutOf(file: File): Layout {
    const layout = this.layouts.get(file) ?? { holes: new BlockSet(), reserved: new BlockSet() };
    this.layouts.set(file, layout);
    return layout;
  }
}
