import type { Budget } from '../../checker.ts';
import { minimalSubset } from '../../structures/minimal-subset.ts';
import { type AnomalyKind, refutedBy } from '../anomalies.ts';
import type { Chains } from '../graph/chains.ts';
import { eachNewer, type Graph } from '../graph/graph.ts';
import { Steps } from '../graph/steps.ts';
import type { KnownOrder } from '../input/known-order.ts';
import { acknowledged, type Transactions } from '../input/micro-operations.ts';
import type { ReadsFrom } from '../input/reads-from.ts';
import { VersionReads } from '../input/version-readers.ts';
import { type ConsistencyModel, impliedBy } from '../models.ts';
import { type OrderFinding, searchVersionOrders } from '../registers/version-orders.ts';
import { ORDER_CLASSES } from './classes.ts';
import { type OrderProblem, orderProblem } from './problem.ts';
import type { Level } from './state.ts';
import { totalOrder, type VersionPairs } from './total-order.ts';
import { windowSearch } from './window-search.ts';
import { type Mode, type OlderWriters, WitnessSearch } from './witness.ts';

export interface LargeSearch {
  /** Whether an order was found that satisfies the model. */
  readonly possible: boolean;
  readonly findings: readonly (OrderFinding & { readonly problem: OrderProblem })[];
  /** Anomaly kinds that would refute the model or a weaker one, and were neither found nor ruled out. */
  readonly undecided: ReadonlySet<AnomalyKind>;
}

export interface LargeInput {
  readonly txns: Transactions;
  readonly readsFrom: ReadsFrom;
  readonly sessions: Chains;
  readonly graph: Graph;
  readonly isKnown: KnownOrder;
  readonly model: ConsistencyModel;
  readonly refuted: ReadonlySet<ConsistencyModel>;
  /** Whether the version order is fully known, so that the cycle search has already decided the weaker models. */
  readonly complete: boolean;
  /**
   * Whether to try stronger models first, whose orders are easier to find. With a known version order, the
   * cycle search is faster.
   */
  readonly triesStronger: boolean;
  /** Whether to decide all weaker models too. */
  readonly thorough: boolean;
  readonly budget: Budget;
}

/** Maximum number of deadlocks analyzed per pass. A deadlock is a set of transactions that the greedy search cannot order. */
const MAX_DEADLOCKS = 5;
/** Size, in transactions, of the largest deadlock that is analyzed. */
const MAX_DEADLOCK_SIZE = 150;
/** Size, in transactions, of the largest history for which the exhaustive search runs. */
const MAX_EXHAUSTIVE = 100_000;
/** Step budget for analyzing one deadlock. */
const STEPS_FOR_DEADLOCK = 2_000_000;

/** Anomalies of the weak models in which visibility is transitive. */
const TRANSITIVE_KINDS = [
  'causality-violation',
  'PRAM-violation',
  'monotonic-reads-violation',
  'monotonic-writes-violation',
  'writes-follow-reads-violation',
] as const satisfies readonly AnomalyKind[];

/** The searches for an order, strongest first. A pass that finds an order proves its model. */
const PASSES: readonly { readonly proves: ConsistencyModel; readonly level: Level; readonly mode: Mode }[] = [
  { proves: 'strict-serializable', level: { session: true, realtime: true }, mode: 'serial' },
  { proves: 'strong-session-serializable', level: { session: true, realtime: false }, mode: 'serial' },
  { proves: 'serializable', level: { session: false, realtime: false }, mode: 'serial' },
  { proves: 'strong-snapshot-isolation', level: { session: true, realtime: true }, mode: 'snapshot' },
  {
    proves: 'strong-session-snapshot-isolation',
    level: { session: true, realtime: false },
    mode: 'snapshot',
  },
  { proves: 'snapshot-isolation', level: { session: false, realtime: false }, mode: 'snapshot' },
];

/**
 * Checks a model that depends on the version order, for histories of any size. An order of the transactions that
 * explains all reads proves the model. If the search for that order deadlocks, the transactions involved are usually
 * few enough to try all of their version orders, which yields the counterexample.
 */
export function searchOrders(input: LargeInput): LargeSearch {
  const { model } = input;
  const undecided = new Set<AnomalyKind>();
  const strongest = ORDER_CLASSES.filter(({ kind }) => refutedBy(kind).has(model)).at(-1);
  // Models with only local visibility rules are cheaper to check directly than by searching for an order.
  if (strongest === undefined && !TRANSITIVE_KINDS.some((kind) => refutedBy(kind).has(model))) {
    return { possible: false, findings: [], undecided };
  }
  const search = new Search(input, strongest === undefined ? 0 : MAX_DEADLOCKS);
  // Most histories satisfy a stronger model than requested, and a real-time order is the easiest to find.
  const strongerPasses = input.triesStronger && !search.refuted.has(model) ? strongerPassesFor(model) : [];
  const isPossible = strongerPasses.some((pass) => search.succeedsGreedily(pass));
  if (isPossible) return { possible: true, findings: [], undecided };
  const proven = new Set<ConsistencyModel>();
  for (const { proves, level, mode } of passesFor(model)) {
    if (search.refuted.has(proves) || proven.has(proves)) continue;
    if (search.pass(level, mode) !== true) continue;
    const possible = impliedBy(proves).has(model) && !search.refuted.has(model);
    if (possible) return { possible, findings: [], undecided };
    for (const other of impliedBy(proves)) proven.add(other);
    if (!input.thorough) break;
  }
  // Try to prove a stronger model, which would settle the requested model. Skip models that are already refuted: a single
  // read can show an anomaly even if a valid order exists.
  const fallback = proven.size > 0 ? undefined : strongerPasses[0];
  const mayProve =
    fallback !== undefined && !search.refuted.has(model) && !search.refuted.has(fallback.proves);
  if (mayProve && search.decide(fallback.level, fallback.mode) === true)
    return { possible: true, findings: search.findings, undecided };
  if (input.complete) {
    if (strongest !== undefined && !search.refuted.has(model)) undecided.add(strongest.kind);
    return { possible: false, findings: search.findings, undecided };
  }
  for (const { kind } of ORDER_CLASSES) {
    const models = [...refutedBy(kind)];
    const isUndecided = models.some((other) => impliedBy(model).has(other) && !search.refuted.has(other));
    if (refutedBy(kind).has(model) && isUndecided && !models.some((other) => proven.has(other)))
      undecided.add(kind);
  }
  return { possible: false, findings: search.findings, undecided };
}

/**
 * Returns the passes that prove the model or a weaker model. If there are none, returns the weakest passes that prove
 * a stronger model.
 */
function passesFor(model: ConsistencyModel): typeof PASSES {
  const weakerPasses = PASSES.filter(({ proves }) => impliedBy(model).has(proves));
  if (weakerPasses.length > 0) return weakerPasses;
  const strongerPasses = PASSES.filter(({ proves }) => impliedBy(proves).has(model));
  return strongerPasses.filter(
    ({ proves, mode }) =>
      !strongerPasses.some(
        (other) => other.mode === mode && other.proves !== proves && impliedBy(proves).has(other.proves),
      ),
  );
}

/** Returns the passes that prove a strictly stronger model. */
function strongerPassesFor(model: ConsistencyModel): typeof PASSES {
  return PASSES.filter(({ proves }) => proves !== model && impliedBy(proves).has(model));
}

class Search {
  readonly findings: (OrderFinding & { problem: OrderProblem })[] = [];
  readonly refuted: Set<ConsistencyModel>;
  private analyzed = 0;
  private readonly maxDeadlocks: number;
  private readonly input: LargeInput;
  private readonly older: OlderWriters;
  private readonly reads: VersionReads;
  private readonly deadlines: Int32Array;

  /** `maxDeadlocks` limits the deadlocks analyzed per pass. */
  constructor(input: LargeInput, maxDeadlocks: number) {
    this.input = input;
    this.maxDeadlocks = maxDeadlocks;
    this.refuted = new Set(input.refuted);
    this.older = olderWriters(input.graph);
    this.reads = new VersionReads(input.txns, input.readsFrom);
    this.deadlines = acknowledged(input.txns);
  }

  /** Whether the greedy search finds an order without a deadlock. */
  succeedsGreedily({ proves, level, mode }: (typeof PASSES)[number]): boolean {
    if (this.refuted.has(proves)) return false;
    return this.witness(level, mode).run(new Steps(this.input.budget.steps), () => false) === true;
  }

  private witness(level: Level, mode: Mode): WitnessSearch {
    const { txns, readsFrom, sessions } = this.input;
    return new WitnessSearch(txns, readsFrom, sessions, this.reads, this.older, this.deadlines, level, mode);
  }

  /** Searches for an order, first greedily and then exhaustively. Returns true if it finds an order. */
  pass(level: Level, mode: Mode): boolean | 'undecided' {
    this.analyzed = 0;
    const steps = new Steps(this.input.budget.steps);
    const found = this.witness(level, mode).run(steps, (deadlock) => this.analyzeDeadlock(deadlock.txns));
    if (found === true || this.maxDeadlocks === 0) return found;
    // The greedy search is incomplete, so its failure proves nothing.
    const decided = this.decide(level, mode);
    return decided === 'undecided' && mode === 'serial' && level.realtime ? this.searchRealTime() : decided;
  }

  /** Searches all orders. If none is valid, minimizes and analyzes the unsatisfiable core. */
  decide(level: Level, mode: Mode): boolean | 'undecided' {
    const committed = this.committed();
    if (committed.length > MAX_EXHAUSTIVE) return 'undecided';
    const order = (nodes: Int32Array, steps: number) =>
      totalOrder(this.problem(nodes), this.versionPairs(nodes), level, mode, new Steps(steps));
    const found = order(committed, this.input.budget.steps);
    if (typeof found !== 'object') return found;
    const core = minimalSubset(
      found.map((t) => committed[t]!),
      (subset) => typeof order(Int32Array.from(subset), STEPS_FOR_DEADLOCK) === 'object',
    );
    this.analyzed = 0;
    this.analyzeDeadlock(core);
    return false;
  }

  private committed(): Int32Array {
    const { txns, readsFrom } = this.input;
    return Int32Array.from({ length: txns.size }, (_, t) => t).filter((t) => readsFrom.committed[t] === 1);
  }

  private problem(nodes: Int32Array): OrderProblem {
    const { txns, readsFrom, sessions, isKnown } = this.input;
    return orderProblem(txns, readsFrom, sessions, nodes, isKnown);
  }

  /** Returns the known version orders among `nodes`, as pairs of indexes into `nodes`. */
  private versionPairs(nodes: Int32Array): VersionPairs {
    const { first, writers } = this.older;
    const indexes = new Map(Array.from(nodes, (t, index) => [t, index]));
    const pairs: (readonly [number, number])[] = [];
    for (const [t, newer] of indexes) {
      for (let i = first[t]!; i < first[t + 1]!; i++) {
        const older = indexes.get(writers[i]!);
        if (older !== undefined) pairs.push([older, newer]);
      }
    }
    return pairs;
  }

  /** Searches all serial orders that respect real time. */
  private searchRealTime(): boolean | 'undecided' {
    const { txns, readsFrom, budget } = this.input;
    if (this.refuted.has('strict-serializable')) return false;
    const found = windowSearch(txns, readsFrom, this.reads, this.older, new Steps(budget.steps));
    if (typeof found !== 'object') return found;
    this.analyzed = 0;
    this.analyzeDeadlock(found.stuck);
    return false;
  }

  /** Tries all version orders of a few transactions. Returns false once the limit on deadlocks is reached. */
  private analyzeDeadlock(stuck: readonly number[]): boolean {
    const { readsFrom, model } = this.input;
    if (this.analyzed++ >= this.maxDeadlocks) return false;
    if (stuck.length > MAX_DEADLOCK_SIZE) return true;
    const nodes = Int32Array.from(stuck.filter((t) => readsFrom.committed[t] === 1)).sort();
    const problem = this.problem(nodes);
    const orders = searchVersionOrders(problem, model, this.refuted, new Steps(STEPS_FOR_DEADLOCK));
    for (const finding of orders.findings) {
      this.findings.push({ ...finding, problem });
      for (const each of refutedBy(finding.kind.kind)) this.refuted.add(each);
    }
    return true;
  }
}

/** Builds the reverse index of the known version orders. */
function olderWriters(graph: Graph): OlderWriters {
  const first = new Int32Array(graph.txnCount + 1);
  const forEachPair = (visit: (older: number, newer: number) => void) => {
    for (let v = 0; v < graph.txnCount; v++) eachNewer(graph, v, (w) => visit(v, w));
  };
  forEachPair((_, newer) => first[newer + 1]!++);
  for (let t = 0; t < graph.txnCount; t++) first[t + 1]! += first[t]!;
  const end = first.slice(0, graph.txnCount);
  const writers = new Int32Array(first[graph.txnCount]!);
  forEachPair((older, newer) => {
    writers[end[newer]!++] = older;
  });
  return { first, writers };
}
