import type { Chains } from './chains.ts';
import type { RegisterOperations } from './encode.ts';
import type { Zone } from './zones.ts';

/**
 * Picks the fewest operations that show a contradiction between two values. The counterexample needs an
 * operation on the old value that completes before one on the young value begins, an operation on the young
 * value (often the same) that completes before `old.last` begins, and both writers. Zones that span several
 * values are returned unchanged.
 */
export function fewest(
  { ops, chains }: { readonly ops: RegisterOperations; readonly chains: Chains },
  old: Zone,
  young: Zone,
): [old: Zone, young: Zone] {
  if (old.firstCluster !== old.lastCluster || young.firstCluster !== young.lastCluster) return [old, young];
  const { call, ret } = ops;
  const writers = [chains.writer[old.firstCluster]!, chains.writer[young.firstCluster]!] as const;
  const completionOf = (op: number) => (op < 0 ? -1 : ret[op]!);
  let minSize = Number.POSITIVE_INFINITY;
  let best: [Zone, Zone] = [old, young];
  for (const first of [writers[0], old.first]) {
    for (const begun of [writers[1], young.first, young.last]) {
      if (begun < 0 || call[begun]! < completionOf(first)) continue;
      for (const ended of [begun, writers[1], young.first]) {
        if (ended < 0 || ret[ended]! > call[old.last]!) continue;
        const size = new Set([first, begun, ended, ...writers]).size;
        if (size >= minSize) continue;
        minSize = size;
        best = [
          { ...old, first },
          { ...young, last: begun, first: ended },
        ];
      }
    }
  }
  return best;
}
