import { firstIndex } from '../../binary-search.ts';

/** A set of block numbers as sorted, disjoint ranges, since files may have holes of many gigabytes. */
export class BlockSet {
  private readonly ranges: (readonly [from: number, to: number])[] = [];

  get isEmpty(): boolean {
    return this.ranges.length === 0;
  }

  /** Counts the blocks of the set in `[from, to)`. */
  count(from: number, to: number): number {
    return this.within(from, to).reduce((sum, [a, b]) => sum + b - a, 0);
  }

  /** Returns the ranges of the set, clipped to `[from, to)`. */
  within(from: number, to: number): (readonly [from: number, to: number])[] {
    return this.ranges
      .map(([a, b]) => [Math.max(a, from), Math.min(b, to)] as const)
      .filter(([a, b]) => a < b);
  }

  has(block: number): boolean {
    const [from = Infinity] = this.ranges[this.firstAfter(block)] ?? [];
    return from <= block;
  }

  add(from: number, to: number): void {
    if (from >= to) return;
    this.delete(from, to);
    const index = this.firstAfter(from);
    const previous = this.ranges[index - 1];
    if (previous?.[1] === from) this.ranges[index - 1] = [previous[0], to];
    else this.ranges.splice(index, 0, [from, to]);
  }

  delete(from: number, to: number): void {
    const first = this.firstAfter(from);
    let end = first;
    while ((this.ranges[end]?.[0] ?? Infinity) < to) end++;
    if (end === first || from >= to) return;
    const remainders = [[this.ranges[first]![0], from] as const, [to, this.ranges[end - 1]![1]] as const];
    this.ranges.splice(first, end - first, ...remainders.filter(([a, b]) => a < b));
  }

  /** The index of the first range that ends after this block. */
  private firstAfter(block: number): number {
    return firstIndex(0, this.ranges.length, (i) => this.ranges[i]![1] > block);
  }
}
