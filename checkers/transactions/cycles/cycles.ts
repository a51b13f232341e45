import type { AnomalyKind } from '../anomalies.ts';
import { components } from '../graph/components.ts';
import { type Graph, induced, type Part, REALTIME, RW, SESSION, WR, WW } from '../graph/graph.ts';
import { type CycleEdge, PathSearch, type Walk } from '../graph/path-search.ts';
import { Steps } from '../graph/steps.ts';
import { componentsWithRw } from './components-with-rw.ts';
import { cycleOfUpdates } from './update-cycles.ts';

/** A cycle of dependencies. Transactions are numbered as in the whole graph. */
export interface Cycle {
  readonly kind: AnomalyKind;
  readonly edges: readonly CycleEdge[];
}

/** A class of cycles, ignoring session and real-time order. See `Walk` for `kinds` and `blocks`. */
export interface CycleClass {
  readonly kind: string;
  readonly kinds: number;
  readonly blocks: number;
  /** How many anti-dependencies the cycle has. */
  readonly rw: 'none' | 'one' | 'some';
}

/** Cycle classes, most severe first. */
export const CLASSES: readonly CycleClass[] = [
  { kind: 'G0', kinds: WW, blocks: 0, rw: 'none' },
  { kind: 'G1c', kinds: WW | WR, blocks: 0, rw: 'none' },
  { kind: 'G-single-item', kinds: WW | WR | RW, blocks: RW, rw: 'one' },
  { kind: 'G-nonadjacent-item', kinds: WW | WR | RW, blocks: RW, rw: 'some' },
  { kind: 'prefix-violation', kinds: WW | WR | RW, blocks: RW | WW, rw: 'some' },
  { kind: 'G2-item', kinds: WW | WR | RW, blocks: 0, rw: 'some' },
];

/** Which orders between transactions apply in addition to the dependencies. */
export interface Level {
  readonly session: boolean;
  readonly realtime: boolean;
}

/** Step budget for finding a shorter cycle once a first cycle is found. */
const SHORTENING_STEPS = 500_000;

/**
 * Classifies a cycle by its edges, so that the name is right even if the search for a more severe class ran
 * out of steps.
 */
export function kindOf({ kind }: CycleClass, edges: readonly CycleEdge[]): AnomalyKind {
  if (kind === 'prefix-violation') return kind;
  const has = (k: number) => edges.some((edge) => edge.kind === k);
  const suffix = has(REALTIME) ? '-realtime' : has(SESSION) ? '-process' : '';
  const rw = edges.filter((edge) => edge.kind === RW).length;
  const adjacent = edges.some((edge, i) => edge.kind === RW && edges[(i + 1) % edges.length]!.kind === RW);
  if (rw === 0) return has(WR) ? `G1c${suffix}` : kind === 'G0' || has(WW) ? `G0${suffix}` : `G1c${suffix}`;
  if (rw === 1) return `G-single-item${suffix}`;
  return adjacent ? `G2-item${suffix}` : `G-nonadjacent-item${suffix}`;
}

/** Returns a shortest cycle of the class, undefined if there is none, or `undecided` if the step budget ran out. */
export function cycleOf(
  part: Part,
  { kinds, blocks, rw }: CycleClass,
  { session, realtime }: Level,
  steps: Steps,
): readonly CycleEdge[] | undefined | 'undecided' {
  const walk = { kinds, blocks, session, realtime };
  if (rw === 'none')
    return firstCycleIn(part, components(part.graph, walk), (sub) => anyCycle(sub, walk, steps));
  const sccs = componentsWithRw(part.graph, walk);
  const back = rw === 'one' ? { ...walk, kinds: kinds & ~RW } : walk;
  return firstCycleIn(part, sccs, (sub) => cycleWithRw(sub, new PathSearch(sub), back, steps));
}

/**
 * Returns a shortest cycle of the given kind or of a more severe kind. The graph must contain such a cycle.
 * `updates[t]` is whether transaction `t` writes.
 */
export function cycleAmong(
  graph: Graph,
  kind: AnomalyKind,
  level: Level,
  updates: readonly boolean[],
): readonly CycleEdge[] {
  const unlimited = new Steps(Number.POSITIVE_INFINITY);
  const cycle = kind === 'G-update' ? cycleOfUpdates(graph, (v) => updates[v]!, 0, unlimited) : undefined;
  if (cycle !== undefined && cycle !== 'undecided') return cycle;
  const name = kind.replace(/-(process|realtime)$/, '');
  const whole = { graph, nodes: Int32Array.from({ length: graph.size }, (_, v) => v) };
  const wanted = CLASSES.filter((cycleClass) => cycleClass.rw === 'none' || cycleClass.kind === name);
  for (const cycleClass of wanted) {
    const edges = cycleOf(whole, cycleClass, level, unlimited);
    if (edges !== undefined && edges !== 'undecided') return edges;
  }
  const pair = twoEdgeCycle(graph, kind === 'lost-update' ? WW : WW | WR);
  if (pair === undefined) throw new Error(`there is no cycle of kind ${kind} where one was found`);
  return pair;
}

/** Finds a cycle of two edges: an anti-dependency, and a reverse edge whose kind is in `kinds`. */
function twoEdgeCycle(
  { size, first, to, kind, witness }: Graph,
  kinds: number,
): readonly CycleEdge[] | undefined {
  const edge = (from: number, e: number): CycleEdge => ({
    from,
    to: to[e]!,
    kind: kind[e]!,
    witness: witness[e]!,
  });
  for (let v = 0; v < size; v++) {
    for (let e = first[v]!; e < first[v + 1]!; e++) {
      if (kind[e] !== RW) continue;
      const w = to[e]!;
      for (let f = first[w]!; f < first[w + 1]!; f++) {
        if (to[f] === v && (kind[f]! & kinds) !== 0) return [edge(v, e), edge(w, f)];
      }
    }
  }
  return undefined;
}

/**
 * Searches the subgraphs of these node sets, smallest first. Returns the first cycle, numbered as in the
 * whole graph.
 */
function firstCycleIn(
  part: Part,
  sccs: readonly Int32Array[],
  find: (graph: Graph) => readonly CycleEdge[] | undefined | 'undecided',
): readonly CycleEdge[] | undefined | 'undecided' {
  let outcome: undefined | 'undecided';
  for (const nodes of [...sccs].sort((a, b) => a.length - b.length)) {
    const sub = nodes.length === part.nodes.length ? undefined : induced(part.graph, nodes);
    const found = find(sub?.graph ?? part.graph);
    if (found === 'undecided') outcome = found;
    else if (found !== undefined) {
      const toWholeGraph = (v: number) => part.nodes[sub === undefined ? v : sub.nodes[v]!]!;
      return found.map((edge) => ({ ...edge, from: toWholeGraph(edge.from), to: toWholeGraph(edge.to) }));
    }
  }
  return outcome;
}

/** Returns a shortest cycle in a strongly connected graph of two or more nodes. */
export function anyCycle(graph: Graph, walk: Walk, steps: Steps): readonly CycleEdge[] | undefined {
  const paths = new PathSearch(graph);
  const shorteningSteps = new Steps(Math.min(SHORTENING_STEPS, steps.remaining));
  let best: readonly CycleEdge[] | undefined;
  for (let v = 0; v < graph.txnCount && best?.length !== 2; v++) {
    // A cycle is known to exist, so the search for the first cycle is not limited.
    const budget = best === undefined ? new Steps(Number.POSITIVE_INFINITY) : shorteningSteps;
    best = paths.shortest(v, v, walk, best === undefined ? graph.size : best.length - 1, 0, budget) ?? best;
    if (shorteningSteps.exhausted) break;
  }
  return best;
}

/** Finds a shortest cycle that consists of an anti-dependency and a path back that `back` allows. */
function cycleWithRw(
  { txnCount, size, first, to, kind, witness }: Graph,
  paths: PathSearch,
  back: Walk,
  steps: Steps,
): readonly CycleEdge[] | undefined | 'undecided' {
  const shorteningSteps = new Steps(SHORTENING_STEPS);
  let best: readonly CycleEdge[] | undefined;
  for (let v = 0; v < txnCount; v++) {
    for (let e = first[v]!; e < first[v + 1]!; e++) {
      if (kind[e] !== RW) continue;
      if (steps.exhausted || shorteningSteps.exhausted) return best ?? 'undecided';
      const limit = best === undefined ? size : best.length - 2;
      const rest = paths.shortest(to[e]!, v, back, limit, RW, best === undefined ? steps : shorteningSteps);
      if (rest === undefined) continue;
      best = [{ from: v, to: rest[0]!.from, kind: RW, witness: witness[e]! }, ...rest];
      if (best.length === 2) return best;
    }
  }
  return best;
}
