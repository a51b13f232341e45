import { OK } from '../../histories/op.ts';
import type { SessionGuarantee } from '../causal/guarantee-violations.ts';
import type { Budget, Verdict } from '../checker.ts';
import type { Findings } from '../findings.ts';
import { type AnomalyKind, refutedBy } from './anomalies.ts';
import { findCycles } from './cycles/cycle-search.ts';
import { type ExplainedCounterexample, explainCycle, type Reasons } from './cycles/explain-cycle.ts';
import { type Chains, sessionChains } from './graph/chains.ts';
import type { Graph } from './graph/graph.ts';
import { OUT_OF_STEPS, Steps } from './graph/steps.ts';
import type { KnownOrder } from './input/known-order.ts';
import { type Transactions, WRITE } from './input/micro-operations.ts';
import type { ReadsFrom } from './input/reads-from.ts';
import { type ConsistencyModel, impliedBy, SESSION_GUARANTEES } from './models.ts';
import { explainRefutation } from './orders/explain-refutation.ts';
import { searchOrders } from './orders/large.ts';
import { type OrderProblem, orderProblem } from './orders/problem.ts';
import { type OrderFinding, searchVersionOrders } from './registers/version-orders.ts';
import { transactionVerdict } from './verdict.ts';
import { explainSessionViolation } from './weak/explain-session.ts';
import { WeakViolationExplainer } from './weak/explainer.ts';
import { weakIsolation } from './weak/isolation.ts';
import type { SessionViolation } from './weak/session-violation.ts';
import type { ViewSearch } from './weak/view-search.ts';

/** Input to the analysis, produced by the workload-specific part of the checker. */
export interface Resolved {
  readonly checker: string;
  readonly txns: Transactions;
  readonly readsFrom: ReadsFrom;
  /** The known dependencies between transactions. */
  readonly graph: Graph;
  /** Whether the graph's version orders are complete, so that an acyclic graph proves the history valid. */
  readonly complete: boolean;
  readonly isKnown: KnownOrder;
  readonly reasons: Reasons;
  /**
   * Checks PRAM: finds the sessions whose reads no order of the transactions explains, even an order chosen for that
   * session alone.
   */
  readonly views: (steps: Steps) => ViewSearch;
  /** Finds the sessions that violate a session guarantee. */
  readonly guarantee: (guarantee: SessionGuarantee, sessions: Chains, steps: Steps) => SessionViolation[];
  /** Finds a cycle of writes in the sessions together, if each alone keeps the guarantee. Only for registers. */
  readonly writeOrder?: (
    guarantee: SessionGuarantee,
    sessions: Chains,
  ) => SessionViolation | 'too-large' | undefined;
  /** Anomalies already found by looking at single reads, such as aborted reads. */
  readonly findings: Findings;
  readonly vacuous: readonly string[];
}

/** Histories with at most this many committed transactions are checked against all possible version orders. */
const MAX_EXHAUSTIVE = 200;

/** Step budget for refuting weaker models once the requested model is refuted. */
const STEPS_FOR_WEAKER = 200_000;

const NO_ORDER_NO_PROOF =
  'no order of the transactions was found that explains everything, and no proof that there is none';

/** Finds all anomalies that refute `model`, and returns the verdict. */
export function analyse(resolved: Resolved, model: ConsistencyModel, budget: Budget): Verdict {
  const { checker, txns, readsFrom, findings } = resolved;
  const analysis = new Analysis(resolved, model, budget);
  analysis.run();
  return transactionVerdict(checker, model, txns, findings, {
    found: analysis.found,
    undecided: analysis.undecided,
    vacuous: resolved.vacuous,
    committed: count(readsFrom.committed, 1),
    acknowledged: count(txns.status, OK),
  });
}

function count(column: Uint8Array, value: number): number {
  let n = 0;
  for (let i = 0; i < column.length; i++) if (column[i] === value) n++;
  return n;
}

/**
 * Runs the checks from cheapest to most expensive: dependency cycles, unknown version orders, session guarantees, weak
 * isolation models, PRAM and one write order for all sessions. Skips the later checks once every model is proven or refuted.
 */
class Analysis {
  readonly found: Set<AnomalyKind>;
  /** Anomaly kinds that could be neither found nor ruled out, with the reason. */
  readonly undecided = new Map<AnomalyKind, string>();
  private readonly resolved: Resolved;
  private readonly model: ConsistencyModel;
  private readonly budget: Budget;
  /** The operations of each reported counterexample, so that it is not reported again under a less common name. */
  private readonly counterexamples = new Set<string>();

  constructor(resolved: Resolved, model: ConsistencyModel, budget: Budget) {
    this.resolved = resolved;
    this.model = model;
    this.budget = budget;
    this.found = new Set(Object.keys(resolved.findings.counts()) as AnomalyKind[]);
  }

  run(): void {
    const { txns, graph, reasons, complete } = this.resolved;
    const search = findCycles(graph, (t) => this.hasWrites(t), this.model, this.steps());
    for (const cycle of search.cycles) this.add(cycle.kind, explainCycle(txns, cycle, reasons));
    this.markUndecided(search.undecided, OUT_OF_STEPS);
    const refuted = this.refuted();
    const settled = (complete && this.isSettled(search.proves, refuted)) || this.checkVersionOrders(refuted);
    // A valid order does not rule out that a transaction missed its own writes, so check that separately.
    if (!settled || this.found.has('internal')) this.checkGuarantees();
    if (settled) return;
    this.checkWeakModels(this.refuted());
    this.checkPram();
    this.checkWriteOrder();
  }

  /** Returns true if it finds a version order that satisfies the model, and therefore all weaker models. */
  private checkVersionOrders(refuted: ReadonlySet<ConsistencyModel>): boolean {
    const { txns, readsFrom, graph, complete, isKnown } = this.resolved;
    const { model, budget } = this;
    const sessions = sessionChains(txns, readsFrom.committed);
    const smallHistory = this.committed(MAX_EXHAUSTIVE);
    const search = searchOrders({
      txns,
      readsFrom,
      sessions,
      graph,
      isKnown,
      model,
      refuted,
      complete: complete && smallHistory === undefined,
      triesStronger: !complete,
      thorough: smallHistory !== undefined,
      budget,
    });
    for (const finding of [...search.findings].reverse()) this.addRefutation(finding.problem, finding);
    if (smallHistory === undefined || search.undecided.size === 0) {
      this.markUndecided(search.undecided, NO_ORDER_NO_PROOF);
      return search.possible;
    }
    const problem = orderProblem(txns, readsFrom, sessions, smallHistory, isKnown);
    const refutedSoFar = this.refuted();
    const steps = new Steps(
      refutedSoFar.has(model) ? Math.min(budget.steps, STEPS_FOR_WEAKER) : budget.steps,
    );
    const exhaustive = searchVersionOrders(problem, model, refutedSoFar, steps, search.undecided);
    // Report the strongest model's anomaly first, because it has the most familiar name.
    for (const finding of [...exhaustive.findings].reverse()) this.addRefutation(problem, finding);
    this.markUndecided(exhaustive.undecided, OUT_OF_STEPS);
    return exhaustive.possible;
  }

  private addRefutation(problem: OrderProblem, { kind, refutation }: OrderFinding): void {
    this.add(kind.kind, explainRefutation(problem, kind, refutation, this.resolved.reasons));
  }

  private checkWeakModels(refuted: ReadonlySet<ConsistencyModel>): void {
    const { txns, readsFrom, graph, reasons } = this.resolved;
    const { model, budget } = this;
    const weak = weakIsolation({
      txns,
      readsFrom,
      graph,
      model,
      refuted,
      steps: this.steps(),
      bytes: budget.bytes / 2,
    });
    if (weak.violations.length > 0) {
      const stories = new WeakViolationExplainer(txns, readsFrom, graph, reasons);
      for (const violation of weak.violations) this.add(violation.model.kind, stories.explain(violation));
    }
    this.markUndecided(weak.undecided, OUT_OF_STEPS);
  }

  private checkGuarantees(): void {
    const { txns, readsFrom, guarantee: search } = this.resolved;
    const sessions = sessionChains(txns, readsFrom.committed);
    for (const guarantee of SESSION_GUARANTEES) {
      const kind = `${guarantee}-violation` as const;
      // A violation within one session also refutes PRAM, whose own search is limited to small histories.
      if (!refutedBy(kind).has(this.model) || this.refuted().has(guarantee)) continue;
      const steps = this.steps();
      const violations = search(guarantee, sessions, steps);
      for (const violation of violations) this.add(kind, explainSessionViolation(txns, violation));
      if (violations.length === 0 && steps.exhausted) this.markUndecided([kind], OUT_OF_STEPS);
    }
  }

  private checkWriteOrder(): void {
    const { txns, readsFrom, writeOrder } = this.resolved;
    if (writeOrder === undefined) return;
    const sessions = sessionChains(txns, readsFrom.committed);
    for (const guarantee of SESSION_GUARANTEES) {
      const refuted = this.refuted();
      if (!impliedBy(this.model).has(guarantee) || refuted.has(guarantee)) continue;
      const kind =
        guarantee === 'writes-follow-reads'
          ? (`${guarantee}-violation` as const)
          : (`${guarantee}-cycle` as const);
      const cycle = writeOrder(guarantee, sessions);
      if (cycle === undefined) continue;
      if (cycle === 'too-large') this.markUndecided([kind], OUT_OF_STEPS);
      // If the model has a counterexample already, the cycle only refutes a further model.
      else if (refuted.has(this.model)) this.found.add(kind);
      else this.add(kind, explainSessionViolation(txns, cycle));
    }
  }

  private checkPram(): void {
    const { txns, reasons, views } = this.resolved;
    if (!refutedBy('PRAM-violation').has(this.model) || this.refuted().has('PRAM')) return;
    const search = views(this.steps());
    if ('reason' in search) {
      this.markUndecided(['PRAM-violation'], search.reason);
      return;
    }
    for (const edges of search.cycles) {
      this.add('PRAM-violation', explainCycle(txns, { kind: 'PRAM-violation', edges }, reasons));
    }
  }

  private markUndecided(kinds: Iterable<AnomalyKind>, reason: string): void {
    for (const kind of kinds) this.undecided.set(kind, reason);
  }

  private add(kind: AnomalyKind, { message, ops, ...evidence }: ExplainedCounterexample): void {
    this.found.add(kind);
    const counterexample = ops.join();
    if (REDUNDANT_KINDS.has(kind) && this.counterexamples.has(counterexample)) return;
    this.counterexamples.add(counterexample);
    this.resolved.findings.add(
      kind,
      ops,
      () => message,
      undefined,
      () => evidence,
    );
  }

  private refuted(): Set<ConsistencyModel> {
    return new Set([...this.found].flatMap((kind) => [...refutedBy(kind)]));
  }

  /** Whether every model that the requested model implies is either proven or refuted. */
  private isSettled(proven: ReadonlySet<ConsistencyModel>, refuted: ReadonlySet<ConsistencyModel>): boolean {
    return [...impliedBy(this.model)].every((weaker) => proven.has(weaker) || refuted.has(weaker));
  }

  private hasWrites(t: number): boolean {
    const { firstOp, opKind } = this.resolved.txns;
    for (let o = firstOp[t]!; o < firstOp[t + 1]!; o++) if (opKind[o] === WRITE) return true;
    return false;
  }

  /** Returns the committed transactions, or undefined if there are more than `limit`. */
  private committed(limit: number): Int32Array | undefined {
    const { txns, readsFrom } = this.resolved;
    const committed: number[] = [];
    for (let t = 0; t < txns.size && committed.length <= limit; t++) {
      if (readsFrom.committed[t] === 1) committed.push(t);
    }
    return committed.length > limit ? undefined : Int32Array.from(committed);
  }

  private steps(): Steps {
    return new Steps(this.budget.steps);
  }
}

/** Anomaly kinds that are omitted when another kind has the same counterexample. */
const REDUNDANT_KINDS: ReadonlySet<AnomalyKind> = new Set([
  'update-atomic-violation',
  'prefix-violation',
  'G-update',
]);
