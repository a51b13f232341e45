import { lowerBound } from '../../src/core/binary-search.ts';
import { byOrigin, isInCausalContext, type Update } from './observations.ts';

/**
 * Returns a function that gives, for each origin, the first of the `candidates` that has an update in its causal context. A replica that
 * has delivered any such candidate has also delivered one of these.
 */
export function firstKnowers(candidates: readonly Update[]): (update: Update) => Update[] {
  const lines = [...byOrigin(candidates).values()].map((line) => ({
    line,
    /** By origin: the most updates that any candidate up to each position had seen. A replica that lost data may see fewer later. */
    mostSeen: new Map<string, number[]>(),
  }));
  return (update) =>
    lines.flatMap(({ line, mostSeen }) => {
      const counts = mostSeen.getOrInsertComputed(update.origin, (origin) => {
        let most = 0;
        return line.map(({ saw }) => (most = Math.max(most, saw[origin] ?? 0)));
      });
      let i = lowerBound(counts, update.number);
      // Only an update that claims to have seen itself needs a second step.
      while (i < line.length && !isInCausalContext(line[i]!, update)) i++;
      return line[i] ?? [];
    });
}
