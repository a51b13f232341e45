/**
 * The progress of each follower, as a growing number, kept sorted in descending order. The leader needs the majority's
 * progress after almost every response, and scanning all n followers each time would cost O(n²) per entry.
 */
export class Ranking {
  private readonly numbers: number[];

  constructor(numbers: readonly number[]) {
    this.numbers = [...numbers].sort((a, b) => b - a);
  }

  /** The greatest number that `count` followers have reached. */
  reachedBy(count: number): number {
    return count === 0 ? Number.POSITIVE_INFINITY : (this.numbers[count - 1] ?? Number.NEGATIVE_INFINITY);
  }

  /** Moves one follower from its number to a greater one. */
  raise(from: number, to: number): void {
    const { numbers } = this;
    let index = this.firstAt(from);
    for (; index > 0 && numbers[index - 1]! < to; index--) numbers[index] = numbers[index - 1]!;
    numbers[index] = to;
  }

  /** The first index that holds this number. */
  private firstAt(number: number): number {
    let low = 0;
    let high = this.numbers.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.numbers[middle]! > number) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
