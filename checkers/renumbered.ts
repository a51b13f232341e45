import type { History } from '../histories/history.ts';
import type { Anomaly } from './checker.ts';

/** Maps all event indices of an anomaly, for example to positions in a larger history or to a file's numbering. */
export function renumbered<A extends Anomaly>(anomaly: A, numberOf: (event: number) => number): A {
  const { parts, ops, edges, witnesses, entries } = anomaly;
  return {
    ...anomaly,
    ops: ops.map(numberOf),
    ...(parts && {
      parts: parts.map((part) =>
        typeof part === 'string' ? part : { ...part, event: numberOf(part.event) },
      ),
    }),
    ...(edges && {
      edges: edges.map((edge) => ({ ...edge, from: numberOf(edge.from), to: numberOf(edge.to) })),
    }),
    ...(witnesses && { witnesses: witnesses.map(numberOf) }),
    ...(entries && { entries: entries.map((entry) => ({ ...entry, event: numberOf(entry.event) })) }),
  };
}

/**
 * Maps an anomaly's event indices from a slice to the whole history. Its `parts` already refer to the whole
 * history.
 */
export function withWholeHistoryIndices(anomaly: Anomaly, part: History): Anomaly {
  const { parts, ...rest } = anomaly;
  return { ...renumbered(rest, (i) => part.origin(i)), ...(parts && { parts }) };
}
