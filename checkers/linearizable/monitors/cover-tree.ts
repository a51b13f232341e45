/** Larger than any count. Marks points that `takeUncovered` has returned. */
const GONE = 1 << 30;

/**
 * Counts the intervals that cover each point of a line. Supports removing an interval and finding an
 * uncovered point. It is a segment tree of minimum counts with lazy offsets (`added`), so a removal touches
 * O(log n) nodes.
 */
export class CoverTree {
  private readonly size: number;
  private readonly minCount: Int32Array;
  private readonly added: Int32Array;

  constructor(covers: Int32Array) {
    this.size = 1;
    while (this.size < covers.length) this.size *= 2;
    this.minCount = new Int32Array(this.size * 2).fill(GONE);
    this.added = new Int32Array(this.size);
    this.minCount.set(covers, this.size);
    for (let node = this.size - 1; node >= 1; node--) this.refresh(node);
  }

  /** Removes an interval that covers the points `from` (inclusive) to `to` (exclusive). */
  remove(from: number, to: number): void {
    let left = from + this.size;
    let right = to + this.size;
    for (; left < right; left >>= 1, right >>= 1) {
      if (left & 1) this.decrement(left++);
      if (right & 1) this.decrement(--right);
    }
    this.refreshAbove(from + this.size);
    this.refreshAbove(to - 1 + this.size);
  }

  /** Returns an uncovered point that was not returned before, or -1. */
  takeUncovered(): number {
    if (this.minCount[1] !== 0) return -1;
    let node = 1;
    let wanted = 0;
    while (node < this.size) {
      wanted -= this.added[node]!;
      node *= 2;
      if (this.minCount[node] !== wanted) node++;
    }
    this.minCount[node] = GONE;
    this.refreshAbove(node);
    return node - this.size;
  }

  private decrement(node: number): void {
    this.minCount[node]!--;
    if (node < this.size) this.added[node]!--;
  }

  private refresh(node: number): void {
    this.minCount[node] =
      Math.min(this.minCount[node * 2]!, this.minCount[node * 2 + 1]!) + this.added[node]!;
  }

  private refreshAbove(leaf: number): void {
    for (let node = leaf >> 1; node >= 1; node >>= 1) this.refresh(node);
  }
}
