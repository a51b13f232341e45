/** The last of `count` ascending values that is at most `target`, as an index; -1 if all are greater. */
export function lastAtMost(count: number, valueAt: (index: number) => number, target: number): number {
  let [low, high] = [0, count];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (valueAt(middle) <= target) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}
