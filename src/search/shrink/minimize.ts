/**
 * Returns the index of the first candidate that still shows the failure, or -1. It may try several candidates in
 * parallel, but the result must not depend on that.
 */
export type FindFirstFailing<T> = (candidates: readonly T[]) => Promise<number>;

/**
 * Minimizes a list that shows a failure, by delta debugging (Zeller and Hildebrandt, Simplifying and isolating
 * failure-inducing input, 2002, figure 4, complements only). It removes halves, then quarters, down to single items, so
 * the result is 1-minimal. With `needsSome`, the empty list is unlikely to fail, and is tried last instead of first.
 */
export async function minimize<T>(
  items: readonly T[],
  firstThatShows: FindFirstFailing<readonly T[]>,
  needsSome = false,
): Promise<readonly T[]> {
  const failsWhenEmpty = async () => (await firstThatShows([[]])) === 0;
  if (items.length === 0 || (!needsSome && (await failsWhenEmpty()))) return [];
  let remaining = items;
  let parts = 2;
  while (remaining.length > 1) {
    const chunks = chunkBounds(remaining.length, parts);
    const found = await firstThatShows(chunks.map(([from, to]) => without(remaining, from, to)));
    if (found >= 0) {
      const [from, to] = chunks[found]!;
      remaining = without(remaining, from, to);
      parts = Math.max(2, Math.min(parts - 1, remaining.length));
    } else if (parts >= remaining.length) {
      return remaining;
    } else {
      parts = Math.min(remaining.length, parts * 2);
    }
  }
  return needsSome && (await failsWhenEmpty()) ? [] : remaining;
}

/** The bounds of `parts` chunks of about equal size. The last comes first, as late items are more often irrelevant. */
function chunkBounds(length: number, parts: number): [from: number, to: number][] {
  const bound = (i: number) => Math.floor((i * length) / parts);
  return Array.from({ length: parts }, (_, i): [number, number] => [bound(i), bound(i + 1)]).reverse();
}

function without<T>(items: readonly T[], from: number, to: number): readonly T[] {
  return [...items.slice(0, from), ...items.slice(to)];
}

/** Memoizes `firstThatShows`, comparing candidates as JSON. `first` is already known to show the failure. */
export function withoutRepeats<T>(firstThatShows: FindFirstFailing<T>, first: T): FindFirstFailing<T> {
  const cache = new Map([[JSON.stringify(first), true]]);
  return async (candidates) => {
    const keys = candidates.map((candidate) => JSON.stringify(candidate));
    const cachedHit = keys.findIndex((key) => cache.get(key));
    const untried = [...new Set(cachedHit < 0 ? keys : keys.slice(0, cachedHit))].filter(
      (key) => !cache.has(key),
    );
    const found = await firstThatShows(untried.map((key) => candidates[keys.indexOf(key)]!));
    for (const [i, key] of untried.entries()) if (found < 0 || i <= found) cache.set(key, i === found);
    return found < 0 ? cachedHit : keys.indexOf(untried[found]!);
  };
}
