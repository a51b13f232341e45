import { type Graph, GraphBuilder, RW, WR, WW } from '../graph/graph.ts';
import { type CycleEdge, PathSearch } from '../graph/path-search.ts';
import { Steps } from '../graph/steps.ts';

/** Step budget for finding a shorter cycle once a first cycle is found. */
const SHORTENING_STEPS = 500_000;

/**
 * Finds a shortest cycle with at most one read-only transaction (Adya 1999, section 4.3.2). `updates(v)` is whether
 * transaction `v` writes. Edges in `extraKinds` count as dependencies.
 */
export function cycleOfUpdates(
  graph: Graph,
  updates: (v: number) => boolean,
  extraKinds: number,
  steps: Steps,
): readonly CycleEdge[] | undefined | 'undecided' {
  const { size, txnCount } = graph;
  const walk = { kinds: WW | WR | RW | extraKinds, blocks: 0, session: false, realtime: false };
  const paths = new PathSearch(withSplitReaders(graph, updates));
  const shorteningSteps = new Steps(SHORTENING_STEPS);
  let best: readonly CycleEdge[] | undefined;
  for (let v = 0; v < txnCount && best?.length !== 2; v++) {
    if (steps.exhausted || shorteningSteps.exhausted) return best ?? 'undecided';
    const limit = best === undefined ? size : best.length - 1;
    const start = updates(v) ? v : size + v;
    best = paths.shortest(start, v, walk, limit, 0, best === undefined ? steps : shorteningSteps) ?? best;
  }
  return best?.map((edge) => ({ ...edge, from: edge.from % size }));
}

/**
 * Moves the outgoing edges of each read-only transaction `v` to a new node `size + v`, so that no path passes
 * through it.
 */
function withSplitReaders(
  { size, txnCount, first, to, kind, witness }: Graph,
  updates: (v: number) => boolean,
): Graph {
  const builder = new GraphBuilder(size + txnCount, to.length);
  for (let v = 0; v < size; v++) {
    const from = v < txnCount && !updates(v) ? size + v : v;
    for (let e = first[v]!; e < first[v + 1]!; e++) builder.edge(from, to[e]!, kind[e]!, witness[e]!);
  }
  const none = new Int32Array(size + txnCount).fill(-1);
  return { ...builder.build(none, none), txnCount };
}
