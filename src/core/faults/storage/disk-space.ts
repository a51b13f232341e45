import type { SpaceCall, SpaceRules } from '../durability.ts';
import type { DataChange } from '../file-bytes.ts';
import type { Dice } from '../random.ts';
import { BlockSet } from './block-set.ts';
import { BLOCK } from './dirty-file.ts';

/** The holes and preallocated blocks of a file. */
interface Layout {
  /** Blocks below the file's size that have no space allocated. */
  readonly holes: BlockSet;
  /** Unwritten blocks that `fallocate` has reserved. They may lie beyond the file's size. */
  readonly reserved: BlockSet;
}

/** One period in which the disk is full. */
interface FullPeriod {
  /** The probability that a call fails for lack of room for metadata. */
  readonly refusal: number;
  /** The probability that a freed block is still free when a program needs it. Otherwise the program that filled the disk has taken it. */
  readonly reuse: number;
  freed: number;
}

const REFUSAL_PROBABILITIES = [0, 0.5, 1];
const REUSE_PROBABILITIES = [0, 0, 0.5, 1];

/** The number of blocks that hold this many bytes. */
const blocksIn = (size: number): number => Math.ceil(size / BLOCK);

/** Decides which calls a full disk fails. It knows which blocks have space, and uses random numbers only while the disk is full. */
export class DiskSpace<File> {
  private readonly rules: SpaceRules | null;
  private readonly dice: Dice;
  private readonly layouts = new Map<File, Layout>();
  private isFull = false;
  private currentPeriod: FullPeriod | null = null;

  constructor(rules: SpaceRules | null, dice: Dice) {
    this.rules = rules;
    this.dice = dice;
  }

  setFull(isFull: boolean): void {
    this.isFull = isFull;
    if (!isFull) this.currentPeriod = null;
  }

  /** Returns how many leading bytes of a write fit on the disk. `size` is the file's size. */
  admit(file: File, size: number, at: number, length: number): number {
    if (!this.isFull) return length;
    if (this.rules === null || length === 0) return 0;
    const layout = this.layouts.get(file);
    for (let block = Math.floor(at / BLOCK); block < blocksIn(at + length); block++) {
      if (layout?.reserved.has(block)) continue;
      const isNew = block >= blocksIn(size) || layout?.holes.has(block);
      // A copy-on-write overwrite needs a free block, but also frees the block that it replaces.
      const fits = isNew ? this.takeFreed(1) : !this.rules.copiesOnWrite || this.takeFreed(1, 0);
      if (!fits) return Math.max(0, block * BLOCK - at);
    }
    return length;
  }

  /** Whether a write of `length` bytes fails with ENOSPC. `fitting` is the result of `admit`. */
  fails(length: number, fitting: number): boolean {
    return this.isFull && fitting === 0 && (length > 0 || this.rules === null);
  }

  /** Whether a call that needs room for metadata fails with ENOSPC. */
  refuses(call: SpaceCall): boolean {
    if (!this.isFull || this.rules === null) return false;
    if (this.rules.mayFail.includes(call)) return this.dice.float() < this.fullPeriod.refusal;
    // A directory that does not fit into its inode needs a block.
    return call === 'mkdir' && !this.takeFreed(1);
  }

  /** Reserves the blocks of a range, as `fallocate` does. Returns false if that fails with ENOSPC. */
  allocate(file: File, size: number, at: number, length: number): boolean {
    if (this.rules === null) return !this.isFull;
    const [from, to] = [Math.floor(at / BLOCK), blocksIn(at + length)];
    const { holes, reserved } = this.layoutOf(file);
    const beyond = Math.min(to, Math.max(from, blocksIn(size)));
    const needed = holes.count(from, to) + to - beyond - reserved.count(beyond, to);
    if (this.isFull && (this.refuses('allocate') || (needed > 0 && !this.takeFreed(needed)))) return false;
    for (const [begin, end] of holes.within(from, to)) reserved.add(begin, end);
    holes.delete(from, to);
    reserved.add(beyond, to);
    return true;
  }

  /** Records a write or a change of size. */
  changed(
    file: File,
    { at, length, sizeBefore, sizeAfter }: Omit<DataChange, 'file' | 'before' | 'undo'>,
  ): void {
    if (this.rules === null) return;
    const [end, first] = [blocksIn(sizeBefore), length === 0 ? blocksIn(at) : Math.floor(at / BLOCK)];
    if (sizeAfter < sizeBefore) this.release(file, blocksIn(sizeAfter), Infinity, sizeBefore);
    const layout = first > end ? this.layoutOf(file) : this.layouts.get(file);
    if (layout === undefined) return;
    const { holes, reserved } = layout;
    holes.add(end, first);
    for (const [from, to] of first > end ? reserved.within(end, first) : []) holes.delete(from, to);
    if (length > 0) for (const blocks of [holes, reserved]) blocks.delete(first, blocksIn(at + length));
    if (holes.isEmpty && reserved.isEmpty) this.layouts.delete(file);
  }

  /** Records that the whole blocks of a range have become a hole. */
  punched(file: File, size: number, at: number, length: number): void {
    if (this.rules === null) return;
    const [from, to] = [blocksIn(at), Math.floor((at + length) / BLOCK)];
    this.release(file, from, to, size);
    this.layoutOf(file).holes.add(from, Math.min(to, blocksIn(size)));
  }

  /** Records that a file of `size` bytes was unlinked. Programs that have it open can still write to its blocks. */
  removed(file: File, size: number): void {
    this.free(file, 0, blocksIn(size));
    this.forget(file);
  }

  /** Whether a file has holes or reserved blocks. */
  hasLayout(file: File): boolean {
    return this.layouts.has(file);
  }

  /** From now on, all blocks below the file's size count as written. */
  forget(file: File): void {
    this.layouts.delete(file);
  }

  private get fullPeriod(): FullPeriod {
    const { dice } = this;
    this.currentPeriod ??= {
      refusal: REFUSAL_PROBABILITIES[dice.int(REFUSAL_PROBABILITIES.length)]!,
      reuse: REUSE_PROBABILITIES[dice.int(REUSE_PROBABILITIES.length)]!,
      freed: 0,
    };
    return this.currentPeriod;
  }

  /** Whether `needed` freed blocks are available. If so, consumes `kept` blocks. */
  private takeFreed(needed: number, kept = needed): boolean {
    const { fullPeriod } = this;
    if (fullPeriod.freed < needed || this.dice.float() >= fullPeriod.reuse) return false;
    fullPeriod.freed -= kept;
    return true;
  }

  private release(file: File, from: number, to: number, size: number): void {
    this.free(file, from, Math.min(to, blocksIn(size)));
    const layout = this.layouts.get(file);
    layout?.holes.delete(from, to);
    layout?.reserved.delete(from, to);
  }

  private free(file: File, from: number, to: number): void {
    if (!this.isFull || this.rules === null || from >= to) return;
    this.fullPeriod.freed += to - from - (this.layouts.get(file)?.holes.count(from, to) ?? 0);
  }

  private layoutOf(file: File): Layout {
    const layout = this.layouts.get(file) ?? { holes: new BlockSet(), reserved: new BlockSet() };
    this.layouts.set(file, layout);
    return layout;
  }
}
