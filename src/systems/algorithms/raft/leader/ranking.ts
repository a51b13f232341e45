import { firstIndex } from '../../../../core/binary-search.ts';

/**
 * One increasing number per follower, such as its match index, kept sorted in descending order. The leader needs the
 * majority's progress after almost every response, and scanning all n followers each time would cost O(n²) per entry.
 */
export class Ranking {
  private readonly numbers: number[];

  constructor(numbers: readonly number[]) {
    this.numbers = [...numbers].sort((a, b) => b - a);
  }

  /** The greatest number that `count` followers have reached. For [9, 7, 4], `reachedBy(2)` is 7. */
  reachedBy(count: number): number {
    return count === 0 ? Number.POSITIVE_INFINITY : (this.numbers[count - 1] ?? Number.NEGATIVE_INFINITY);
  }

  /** Raises one follower's number from `from` to `to`. */
  raise(from: number, to: number): void {
    const { numbers } = this;
    let index = this.firstIndexOf(from);
    for (; index > 0 && numbers[index - 1]! < to; index--) numbers[index] = numbers[index - 1]!;
    numbers[index] = to;
  }

  /** The first index that holds this number. */
  private firstIndexOf(number: number): number {
    return firstIndex(0, this.numbers.length, (i) => this.numbers[i]! <= number);
  }
}
