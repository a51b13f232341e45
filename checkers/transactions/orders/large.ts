import type { Budget } from '../../checker.ts';
import { fewest } from '../../structures/fewest.ts';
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

/** Maximum number of deadlocks analyzed per pass. */
const MAX_DEADLOCKS = 5;
/** Size, in transactions, of the largest deadlock that is analyzed. */
const MAX_DEADLOCK_SIZE = 150;
/** Size, in transactions, of the largest history for which the exhaustive search runs. */
const MAX_DECIDED = 100_000;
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

/** Models that an order of the transactions proves, strongest first. */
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
 * Checks a model that depends on the version order. An order of the transactions that explains all reads
 * proves the model. If the search for one deadlocks, the transactions involved are usually few enough to try
 * all of their version orders, which yields the counterexample.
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
  const above = input.triesStronger && !search.refuted.has(model) ? stronger(model) : [];
  const isPossible = above.some((pass) => search.isEasy(pass));
  if (isPossible) return { possible: true, findings: [], undecided };
  const proven = new Set<ConsistencyModel>();
  for (const { proves, level, mode } of passesFor(model)) {
    if (search.refuted.has(proves) || proven.has(proves)) continue;
    if (search.pass(level, mode) !== true) continue;
    const possible = impliedBy(proves).has(model) && !search.refuted.has(model);
    if (possible) return { possible, findings: [], undecided };
    for (const each of impliedBy(proves)) proven.add(each);
    if (!input.thorough) break;
  }
  // Proving a stronger model settles this one. Skip refuted models: a single read can show an anomaly that no
  // order does.
  const last = proven.size > 0 ? undefined : above[0];
  const mayProve = last !== undefined && !search.refuted.has(model) && !search.refuted.has(last.proves);
  if (mayProve && search.decide(last.level, last.mode) === true)
    return { possible: true, findings: search.findings, undecided };
  if (input.complete) {
    if (strongest !== undefined && !search.refuted.has(model)) undecided.add(strongest.kind);
    return { possible: false, findings: search.findings, undecided };
  }
  for (const { kind } of ORDER_CLASSES) {
    const models = [...refutedBy(kind)];
    const open = models.some((each) => impliedBy(model).has(each) && !search.refuted.has(each));
    if (refutedBy(kind).has(model) && open && !models.some((each) => proven.has(each))) undecided.add(kind);
  }
  return { possible: false, findings: search.findings, undecided };
}

/**
 * The passes that prove the model or a weaker one. If there are none, the weakest passes that prove a
 * stronger model.
 */
function passesFor(model: ConsistencyModel): typeof PASSES {
  const within = PASSES.filter(({ proves }) => impliedBy(model).has(proves));
  if (within.length > 0) return within;
  const above = PASSES.filter(({ proves }) => impliedBy(proves).has(model));
  return above.filter(
    ({ proves, mode }) =>
      !above.some(
        (other) => other.mode === mode && other.proves !== proves && impliedBy(proves).has(other.proves),
      ),
  );
}

/** Passes that prove more than the model. */
function stronger(model: ConsistencyModel): typeof PASSES {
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

  /** Whether an order is found at the first attempt. */
  isEasy({ proves, level, mode }: (typeof PASSES)[number]): boolean {
    if (this.refuted.has(proves)) return false;
    return this.witness(level, mode).run(new Steps(this.input.budget.steps), () => false) === true;
  }

  private witness(level: Level, mode: Mode): WitnessSearch {
    const { txns, readsFrom, sessions } = this.input;
    return new WitnessSearch(txns, readsFrom, sessions, this.reads, this.older, this.deadlines, level, mode);
  }

  /** Looks for an order; true when there is one. */
  pass(level: Level, mode: Mode): boolean | 'undecided' {
    this.analyzed = 0;
    const steps = new Steps(this.input.budget.steps);
    const found = this.witness(level, mode).run(steps, (deadlock) => this.analyzeDeadlock(deadlock.txns));
    if (found === true || this.maxDeadlocks === 0) return found;
    // The witness search is quick, but gives up soon.
    const decided = this.decide(level, mode);
    return decided === 'undecided' && mode === 'serial' && level.realtime ? this.searchRealTime() : decided;
  }

  /** Searches all orders. If none is valid, minimizes and analyzes the unsatisfiable core. */
  decide(level: Level, mode: Mode): boolean | 'undecided' {
    const committed = this.committed();
    if (committed.length > MAX_DECIDED) return 'undecided';
    const order = (nodes: Int32Array, steps: number) =>
      totalOrder(this.problem(nodes), this.versionPairs(nodes), level, mode, new Steps(steps));
    const found = order(committed, this.input.budget.steps);
    if (typeof found !== 'object') return found;
    const core = fewest(
      found.map((t) => committed[t]!),
      (few) => typeof order(Int32Array.from(few), STEPS_FOR_DEADLOCK) === 'object',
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

  /** The known version orders among some transactions, by their places in `nodes`. */
  private versionPairs(nodes: Int32Array): VersionPairs {
    const { first, writers } = this.older;
    const places = new Map(Array.from(nodes, (t, place) => [t, place]));
    const pairs: (readonly [number, number])[] = [];
    for (const [t, newer] of places) {
      for (let i = first[t]!; i < first[t + 1]!; i++) {
        const older = places.get(writers[i]!);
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
  const each = (visit: (older: number, newer: number) => void) => {
    for (let v = 0; v < graph.txnCount; v++) eachNewer(graph, v, (w) => visit(v, w));
  };
  each((_, newer) => first[newer + 1]!++);
  for (let t = 0; t < graph.txnCount; t++) first[t + 1]! += first[t]!;
  const end = first.slice(0, graph.txnCount);
  const writers = new Int32Array(first[graph.txnCount]!);
  each((older, newer) => {
    writers[end[newer]!++] = older;
  });
  return { first, writers };
}
