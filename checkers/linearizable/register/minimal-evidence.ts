import type { Chains } from './chains.ts';
import type { RegisterOperations } from './encode.ts';
import type { Zone } from './zones.ts';

/**
 * Picks the fewest operations that show a contradiction between an older and a newer value. The counterexample needs:
 * - an operation on the older value that completes before an operation on the newer value begins;
 * - an operation on the newer value (often the same operation) that completes before `older.last` begins;
 * - the writers of both values.
 *
 * Zones that span several values are returned unchanged.
 */
export function minimalEvidence(
  { ops, chains }: { readonly ops: RegisterOperations; readonly chains: Chains },
  older: Zone,
  newer: Zone,
): [older: Zone, newer: Zone] {
  if (older.firstCluster !== older.lastCluster || newer.firstCluster !== newer.lastCluster)
    return [older, newer];
  const { call, ret } = ops;
  const writers = [chains.writer[older.firstCluster]!, chains.writer[newer.firstCluster]!] as const;
  const completionOf = (op: number) => (op < 0 ? -1 : ret[op]!);
  let minSize = Number.POSITIVE_INFINITY;
  let best: [Zone, Zone] = [older, newer];
  for (const first of [writers[0], older.first]) {
    for (const begun of [writers[1], newer.first, newer.last]) {
      if (begun < 0 || call[begun]! < completionOf(first)) continue;
      for (const ended of [begun, writers[1], newer.first]) {
        if (ended < 0 || ret[ended]! > call[older.last]!) continue;
        const size = new Set([first, begun, ended, ...writers]).size;
        if (size >= minSize) continue;
        minSize = size;
        best = [
          { ...older, first },
          { ...newer, last: begun, first: ended },
        ];
      }
    }
  }
  return best;
}
