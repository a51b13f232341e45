import { UsageError } from '../../src/core/errors/usage-error.ts';
import type { NodeId } from '../../src/core/faults/fault.ts';
import type { RandomStream } from '../../src/core/world/random.ts';
import { minority } from '../../src/core/world/topology.ts';

/** The ways to choose target nodes. `leader` is a node that considers itself leader, or any node if there is none. */
export const TARGETS = ['one', 'leader', 'minority', 'majority', 'all'] as const;

/** The size of the smallest majority of `n` nodes. */
export function majority(n: number): number {
  return Math.floor(n / 2) + 1;
}

/** The number of nodes that a target selects in a cluster of `n`. */
export function targetSize(target: string, n: number): number {
  if (target === 'minority') return minority(n);
  if (target === 'majority') return majority(n);
  return target === 'all' ? n : Math.min(1, n);
}

/** Draws the nodes to hit from `candidates`, for a cluster of `n`. Returns fewer nodes if there are too few candidates. */
export function drawTargets(
  target: string,
  n: number,
  candidates: readonly NodeId[],
  primaries: readonly NodeId[],
  random: RandomStream,
): NodeId[] {
  if (target === 'leader') {
    const leaders = candidates.filter((node) => primaries.includes(node));
    if (leaders.length > 0) return [random.pick(leaders)];
  }
  return random.shuffle(candidates).slice(0, targetSize(target, n));
}

/**
 * Returns the choices for which there are enough nodes, so that a nemesis's defaults also work on small clusters. Throws a
 * `UsageError` if no choice is possible.
 */
export function feasibleChoices(
  choices: readonly string[],
  nodes: number,
  minNodes: (choice: string) => number,
  where: string,
): string[] {
  const possible = choices.filter((choice) => minNodes(choice) <= nodes);
  if (possible.length > 0) return possible;
  if (choices.length === 0) throw new UsageError(`${where} is empty; name at least one`);
  const minimum = Math.min(...choices.map(minNodes));
  const have = nodes === 1 ? 'there is 1' : `there are ${nodes}`;
  throw new UsageError(`${where}=${choices.join('+')} needs at least ${minimum} nodes and ${have}`);
}

/** The minimum cluster size for which a target selects any node. */
export function nodesForTarget(target: string): number {
  return target === 'minority' ? 3 : 1;
}
