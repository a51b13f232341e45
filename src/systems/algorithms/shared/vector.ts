import type { NodeId } from '../../../core/faults/fault.ts';

/** A version vector: the number of writes from each node (Parker et al. 1983). A missing node counts as 0. */
export type Vector = Readonly<Record<NodeId, number>>;

export const EMPTY_VECTOR: Vector = {};

/** Whether `a` is at least `b` in every component. */
export function covers(a: Vector, b: Vector): boolean {
  return Object.entries(b).every(([node, count]) => (a[node] ?? 0) >= count);
}

/** The component-wise maximum. */
export function merge(a: Vector, b: Vector): Vector {
  const out: Record<NodeId, number> = { ...a };
  for (const [node, count] of Object.entries(b)) out[node] = Math.max(out[node] ?? 0, count);
  return out;
}
