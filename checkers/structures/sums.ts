/** Maximum number of distinct subset sums tracked. Beyond it, only lower and upper bounds are checked. */
const MAX_SUMS = 50_000;

/**
 * Whether a possibly empty subset of `numbers` adds up to `target` (the subset-sum problem). Undefined if there are too many
 * sums, and `target` is within their bounds.
 */
export function isSumOfSome(numbers: readonly number[], target: number): boolean | undefined {
  let sums = new Set([0]);
  for (const [i, number] of numbers.entries()) {
    if (sums.has(target)) return true;
    const extended = new Set(sums);
    for (const sum of sums) extended.add(sum + number);
    sums = extended;
    if (sums.size > MAX_SUMS)
      return isWithinBounds(sums, numbers.slice(i + 1), target) ? sums.has(target) || undefined : false;
  }
  return sums.has(target);
}

function isWithinBounds(sums: ReadonlySet<number>, rest: readonly number[], target: number): boolean {
  let low = 0;
  let high = 0;
  for (const sum of sums) {
    low = Math.min(low, sum);
    high = Math.max(high, sum);
  }
  for (const number of rest) {
    if (number < 0) low += number;
    else high += number;
  }
  return target >= low && target <= high;
}
