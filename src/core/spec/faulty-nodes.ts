import type { NodeId } from '../faults/fault.ts';
import type { RandomStream } from '../world/random.ts';
import type { SystemModel } from '../world/system-model.ts';

/** Nodes that may be faulty in a run. */
export interface FaultyNodes {
  /** Nodes that may crash, pause, or have disk or clock faults. */
  readonly mayFail: readonly NodeId[];
  /** Nodes that may send false messages. */
  readonly mayLie: readonly NodeId[];
}

/**
 * Picks the nodes that may be faulty. In a Byzantine model, crashed and lying nodes share one budget: `bears`,
 * the number of faulty nodes that the system tolerates. If the system declares no budget, fewer than a third of
 * the nodes lie, which is the most that any system can tolerate without signatures (Pease, Shostak and Lamport
 * 1980). At least one node then lies, since the test asked for a Byzantine model.
 */
export function faultyNodes(
  nodes: readonly NodeId[],
  { bears, model }: { readonly bears: number | undefined; readonly model: SystemModel },
  random: RandomStream,
): FaultyNodes {
  if (model.nodes !== 'byzantine') return { mayFail: nodes, mayLie: [] };
  const faulty = random.shuffle(nodes).slice(0, bears ?? Math.max(1, Math.floor((nodes.length - 1) / 3)));
  return { mayFail: bears === undefined ? nodes : faulty, mayLie: faulty };
}
