/**
 * How far the followers have come, each as a number that only grows, the greatest first. A leader asks after almost every answer what a
 * majority has reached; to look at all followers each time would cost the square of their number for each entry.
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
    let place = this.firstAt(from);
    for (; place > 0 && numbers[place - 1]! < to; place--) numbers[place] = numbers[place - 1]!;
    numbers[place] = to;
  }

  /** The first place that has this number. */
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
