import type { Graph, Orders } from './graph.ts';

/**
 * Sorts the transactions topologically by the selected edges (Kahn 1962). Returns undefined if there is a
 * cycle.
 */
export function topologicalOrder(
  { txnCount, first, to, kind, next }: Graph,
  { kinds, session }: Omit<Orders, 'realtime'>,
): Int32Array | undefined {
  const inDegree = new Int32Array(txnCount);
  for (let v = 0; v < txnCount; v++) successors(v, (w) => inDegree[w]!++);
  const order = new Int32Array(txnCount);
  let end = 0;
  for (let v = 0; v < txnCount; v++) if (inDegree[v] === 0) order[end++] = v;
  for (let i = 0; i < end; i++) {
    successors(order[i]!, (w) => {
      if (--inDegree[w]! === 0) order[end++] = w;
    });
  }
  return end === txnCount ? order : undefined;

  function successors(v: number, visit: (w: number) => void): void {
    for (let e = first[v]!; e < first[v + 1]!; e++) if ((kind[e]! & kinds) !== 0) visit(to[e]!);
    if (session && next[v]! >= 0) visit(next[v]!);
  }
}
