import { UsageError } from '../../src/core/errors/usage-error.ts';
import type { NodeId } from '../../src/core/faults/fault.ts';
import type { RandomStream } from '../../src/core/world/random.ts';
import type { NemesisOptions } from '../nemesis.ts';

/** Restricts `mayFail` and `mayLie` to the target nodes in `aim`. */
export function aimed(options: NemesisOptions): NemesisOptions {
  const { aim, nodes, mayFail, mayLie } = options;
  if (aim === undefined) return options;
  const unknown = aim.filter((node) => !nodes.includes(node));
  const choices = `choose from the nodes ${nodes.join(', ')}`;
  if (aim.length === 0) throw new UsageError(`the list of fault targets is empty; ${choices}`);
  if (unknown.length > 0) throw new UsageError(`unknown fault target ${unknown.join(', ')}; ${choices}`);
  const isAimedAt = (node: NodeId) => aim.includes(node);
  return { ...options, mayFail: mayFail.filter(isAimedAt), mayLie: mayLie.filter(isAimedAt) };
}

/** Picks a random non-empty subset of the candidates. It never includes all nodes, so that a partition has another side. */
export function someOf(
  candidates: readonly NodeId[],
  { nodes, random }: { readonly nodes: readonly NodeId[]; readonly random: RandomStream },
): NodeId[] {
  const maxSize = Math.min(candidates.length, nodes.length - 1);
  return random.shuffle(candidates).slice(0, random.between(1, maxSize));
}
