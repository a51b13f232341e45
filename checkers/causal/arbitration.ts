import { cyclicComponents, type Digraph, Edges, shortCycle } from '../structures/digraph.ts';
import { INITIAL, type Sessions } from './sessions.ts';
import type { Conflicts } from './stale-reads.ts';

/** One step of a cycle: `from` comes before `to`. */
export interface OrderStep {
  readonly from: number;
  readonly to: number;
  /** `session`: session order. `read`: `to` read the value of `from`. `conflict`: the read `witness` implies this order. */
  readonly why: 'session' | 'read' | 'conflict';
  /** For a conflict, the read that had `from` in its causal past but returned the value of `to`. */
  readonly witness: number;
}

/** Maximum number of cycles reported. Each strongly connected component contributes one. */
const MAX_CYCLES = 16;

/**
 * Checks that all sessions can agree on one order of the writes: the union of the causal order and the conflict
 * relation must be acyclic (bad pattern CyclicCF of Bouajjani et al. 2017). Returns a short cycle for each cyclic
 * component.
 *
 * Example: A writes x = 1 and then reads 2, so it orders write(1) before write(2). B writes x = 2 and then reads 1,
 * which gives the opposite order. Each session alone is causally consistent, but the two conflicts form a cycle.
 */
export function arbitrationCycles(sessions: Sessions, conflicts: Conflicts): OrderStep[][] {
  const { size, session, writer } = sessions;
  if (conflicts.edges.count === 0) return [];
  const edges = new Edges();
  for (let e = 0; e < conflicts.edges.count; e++) edges.add(conflicts.edges.from[e]!, conflicts.edges.to[e]!);
  for (let op = 0; op < size; op++) {
    if (op + 1 < size && session[op] === session[op + 1]) edges.add(op, op + 1);
    const from = writer[op]!;
    if (from !== INITIAL && from !== op) edges.add(from, op);
  }
  const graph = edges.graph(size);
  return cyclicComponents(graph)
    .slice(0, MAX_CYCLES)
    .map((component) => cycleIn(graph, component, sessions, edges, conflicts));
}

function cycleIn(
  graph: Digraph,
  component: readonly number[],
  { session }: Sessions,
  edges: Edges,
  conflicts: Conflicts,
): OrderStep[] {
  const isConflict = (label: number): boolean => label < conflicts.edges.count;
  const isSession = (label: number): boolean =>
    !isConflict(label) && session[edges.from[label]!] === session[edges.to[label]!];
  const steps: OrderStep[] = [];
  for (const e of shortCycle(graph, component, (edge) => isSession(graph.label[edge]!))) {
    const label = graph.label[e]!;
    const from = edges.from[label]!;
    const to = edges.to[label]!;
    const previous = steps[steps.length - 1];
    if (!isSession(label)) {
      const why = isConflict(label) ? 'conflict' : 'read';
      steps.push({ from, to, why, witness: conflicts.read[label] ?? -1 });
    } else if (previous?.why === 'session') {
      steps[steps.length - 1] = { ...previous, to };
    } else {
      steps.push({ from, to, why: 'session', witness: -1 });
    }
  }
  return mergeEnds(steps);
}

/** Merges the last and the first step of a cycle if both are session steps. */
function mergeEnds(steps: OrderStep[]): OrderStep[] {
  const first = steps[0];
  const last = steps[steps.length - 1];
  if (first?.why !== 'session' || last?.why !== 'session' || steps.length < 2) return steps;
  return [{ ...first, from: last.from }, ...steps.slice(1, -1)];
}
