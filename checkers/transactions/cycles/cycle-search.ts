import { type AnomalyKind, refutedBy } from '../anomalies.ts';
import { components } from '../graph/components.ts';
import { type Graph, GUESSED, induced, type Part, RW, WR, WW } from '../graph/graph.ts';
import type { Steps } from '../graph/steps.ts';
import { type ConsistencyModel, impliedBy, strongest } from '../models.ts';
import { CLASSES, type Cycle, type CycleClass, cycleOf, kindOf, type Level } from './cycles.ts';
import { cycleOfUpdates } from './update-cycles.ts';

export interface CycleSearch {
  readonly cycles: readonly Cycle[];
  /** Anomaly kinds for which the search ran out of steps. */
  readonly undecided: ReadonlySet<AnomalyKind>;
  /** Models that the search proved, provided that the graph has every version order. */
  readonly proves: ReadonlySet<ConsistencyModel>;
}

/** A `Level`, with its suffix for anomaly names and the model that holds if the graph has no cycle at that level. */
interface NamedLevel extends Level {
  readonly suffix: string;
  readonly proves: ConsistencyModel;
}

const LEVELS: readonly NamedLevel[] = [
  { suffix: '', session: false, realtime: false, proves: 'serializable' },
  { suffix: '-process', session: true, realtime: false, proves: 'strong-session-serializable' },
  { suffix: '-realtime', session: true, realtime: true, proves: 'strict-serializable' },
];

/**
 * Models that hold if and only if no cycle refutes them, given complete version orders (Adya 1999, sections 3
 * and 4; for snapshot isolation, Cerone and Gotsman 2018, "Analysing snapshot isolation", theorem 10).
 */
const DECIDED_BY_CYCLES: readonly ConsistencyModel[] = [
  'strict-serializable',
  'strong-session-serializable',
  'serializable',
  'strong-snapshot-isolation',
  'strong-session-snapshot-isolation',
  'snapshot-isolation',
  'update-serializable',
  'repeatable-read',
];

/**
 * Finds cycles that refute `model`. In each strongly connected component, it tries the most severe kinds first, and
 * skips a kind if it would refute no further model. Each cycle is the shortest found within the budget. `updates(t)`
 * is whether transaction `t` writes.
 */
export function findCycles(
  graph: Graph,
  updates: (t: number) => boolean,
  model: ConsistencyModel,
  steps: Steps,
): CycleSearch {
  const definite = searchAll(graph, updates, model, 0, steps);
  if (definite.acyclic !== undefined) return { ...definite, proves: impliedBy(definite.acyclic) };
  const candidates = new Set(DECIDED_BY_CYCLES.filter((weaker) => impliedBy(model).has(weaker)));
  for (const kind of [...definite.cycles.map((cycle) => cycle.kind), ...definite.undecided]) {
    for (const weaker of refutedBy(kind)) candidates.delete(weaker);
  }
  const proven = strongest(candidates).filter((weaker) => {
    const { cycles, undecided } = searchAll(graph, updates, weaker, GUESSED, steps);
    return cycles.length === 0 && undecided.size === 0;
  });
  return { ...definite, proves: new Set(proven.flatMap((weaker) => [...impliedBy(weaker)])) };
}

/** Searches for every kind of cycle that refutes `model`, following the dependencies and the edges in `extraKinds`. */
function searchAll(
  graph: Graph,
  updates: (t: number) => boolean,
  model: ConsistencyModel,
  extraKinds: number,
  steps: Steps,
): Omit<CycleSearch, 'proves'> & { readonly acyclic?: ConsistencyModel } {
  const levels = LEVELS.filter(({ suffix }) => CLASSES.some(({ kind }) => refutes(kind + suffix, model)));
  const widest = levels.at(-1) ?? LEVELS[1]!;
  const allOrders = { ...widest, kinds: WW | WR | RW | extraKinds };
  const sccs = components(graph, allOrders).sort((a, b) => a.length - b.length || a[0]! - b[0]!);
  const cycles: Cycle[] = [];
  const undecided = new Set<AnomalyKind>();
  if (sccs.length === 0) return { cycles, undecided, acyclic: widest.proves };
  for (const nodes of sccs) {
    for (const cycle of searchComponent(induced(graph, nodes), levels, model, extraKinds, steps, undecided))
      cycles.push(cycle);
  }
  if (refutes('G-update', model)) {
    const found = updateCycle(graph, sccs, cycles, updates, extraKinds, steps);
    if (found === 'undecided') undecided.add('G-update');
    else if (found !== undefined) cycles.push(found);
  }
  return { cycles, undecided };
}

function refutes(kind: string, model: ConsistencyModel): kind is AnomalyKind {
  return refutedBy(kind as AnomalyKind)?.has(model) ?? false;
}

/** Searches one strongly connected component. Adds the kinds for which the budget ran out to `undecided`. */
function searchComponent(
  part: Part,
  levels: readonly NamedLevel[],
  model: ConsistencyModel,
  extraKinds: number,
  steps: Steps,
  undecided: Set<AnomalyKind>,
): Cycle[] {
  const cycles: Cycle[] = [];
  const refuted = new Set<ConsistencyModel>();
  for (const level of levels) {
    for (const cycleClass of CLASSES) {
      const kind = cycleClass.kind + level.suffix;
      if (!refutes(kind, model) || isSubset(refutedBy(kind), refuted)) continue;
      const edges = cycleOf(part, withKinds(cycleClass, extraKinds), level, steps);
      if (edges === 'undecided') undecided.add(kind);
      else if (edges !== undefined) {
        const cycle = { kind: kindOf(cycleClass, edges), edges };
        cycles.push(cycle);
        for (const refutedModel of refutedBy(cycle.kind)) refuted.add(refutedModel);
      }
    }
  }
  return cycles;
}

/** Extends a cycle class with the edge kinds `extraKinds`, which are treated like `WW`. */
function withKinds(cycleClass: CycleClass, extraKinds: number): CycleClass {
  const blocks = (cycleClass.blocks & WW) === 0 ? cycleClass.blocks : cycleClass.blocks | extraKinds;
  return { ...cycleClass, kinds: cycleClass.kinds | extraKinds, blocks };
}

function isSubset<T>(small: ReadonlySet<T>, large: ReadonlySet<T>): boolean {
  for (const item of small) if (!large.has(item)) return false;
  return true;
}

/**
 * Finds a G-update cycle, which has at most one read-only transaction. Usually a cycle already found
 * qualifies.
 */
function updateCycle(
  graph: Graph,
  sccs: readonly Int32Array[],
  cycles: readonly Cycle[],
  updates: (t: number) => boolean,
  extraKinds: number,
  steps: Steps,
): Cycle | 'undecided' | undefined {
  const kind = 'G-update';
  const refuted = cycles.some((cycle) => isSubset(refutedBy(kind), refutedBy(cycle.kind)));
  if (refuted) return undefined;
  const found = cycles.find(
    (cycle) =>
      refutes(cycle.kind, 'serializable') && cycle.edges.filter(({ from }) => !updates(from)).length <= 1,
  );
  if (found !== undefined) return { kind, edges: found.edges };
  let outcome: undefined | 'undecided';
  for (const nodes of sccs) {
    const edges = cycleOfUpdates(induced(graph, nodes).graph, (v) => updates(nodes[v]!), extraKinds, steps);
    if (edges === 'undecided') outcome = edges;
    else if (edges !== undefined) {
      return {
        kind,
        edges: edges.map((edge) => ({ ...edge, from: nodes[edge.from]!, to: nodes[edge.to]! })),
      };
    }
  }
  return outcome;
}
