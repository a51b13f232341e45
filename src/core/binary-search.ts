/** The first index from `from` up to `to` at which `holds` is true, or `to` if there is none. Once true, `holds` must stay true. */
export function firstIndex(from: number, to: number, holds: (index: number) => boolean): number {
  let low = from;
  let high = to;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** The first index from `from` up to `to` whose number is at least `bound`, or `to` if there is none. The numbers must ascend. */
export function lowerBound(sorted: ArrayLike<number>, bound: number, from = 0, to = sorted.length): number {
  // Checkers call this in their innermost loops, so it avoids the callback of `firstIndex`.
  let low = from;
  let high = to;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! < bound) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The index of the last of `count` ascending values that is at most `target`, or -1 if all are greater. */
export function lastAtMost(count: number, valueAt: (index: number) => number, target: number): number {
  return firstIndex(0, count, (index) => valueAt(index) > target) - 1;
}
