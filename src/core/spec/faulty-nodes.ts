import type { NodeId } from '../faults/fault.ts';
import type { RandomStream } from '../world/random.ts';
import type { SystemModel } from '../world/system-model.ts';

/** Nodes that may be faulty in a run. */
export interface FaultyNodes {
  /** Nodes that may crash, pause, or lose their disk or the time. */
  readonly mayFail: readonly NodeId[];
  /** Nodes that may send false messages. */
  readonly mayLie: readonly NodeId[];
}

/**
 * Draws the faulty nodes. In a Byzantine model a node that crashes is one of those that may lie, and a system tolerates `bears` of them and
 * no more. A system that declares no such number gets fewer liars than a third of its nodes, the most that any system could tolerate
 * without signatures (Pease, Shostak and Lamport 1980), but at least one, since the test asked for a Byzantine model.
 */
export function faultyNodes(
  nodes: readonly NodeId[],
  { bears, model }: { readonly bears: number | undefined; readonly model: SystemModel },
  random: RandomStream,
): FaultyNodes {
  if (model.nodes !== 'byzantine') return { mayFail: nodes, mayLie: [] };
  const few = random.shuffle(nodes).slice(0, bears ?? Math.max(1, Math.floor((nodes.length - 1) / 3)));
  return { mayFail: bears === undefined ? nodes : few, mayLie: few };
}
