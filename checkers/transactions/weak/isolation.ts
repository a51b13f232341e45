import { type AnomalyKind, refutedBy } from '../anomalies.ts';
import { sessionChains } from '../graph/chains.ts';
import { induced } from '../graph/graph.ts';
import { WrittenKeys } from '../input/written-keys.ts';
import { commitViolations } from './commit-orders.ts';
import type { WeakInput } from './input.ts';
import { causalSuspects, directSuspects, isEmpty, readsFromAny, type Suspects } from './suspects.ts';
import type { WeakViolation } from './violation.ts';
import { COMMIT_MODELS, Views, type WeakModel } from './visibility.ts';

export interface WeakSearch {
  readonly violations: readonly WeakViolation[];
  readonly undecided: ReadonlySet<AnomalyKind>;
}

/**
 * Anomalies of the models with non-transitive visibility, in which a transaction sees only the transactions that it
 * read from and its session predecessors.
 */
const DIRECT_KINDS: ReadonlySet<AnomalyKind> = new Set([
  'observed-transaction-vanishes',
  'fractured-read',
  'observed-transaction-vanishes-process',
  'fractured-read-process',
]);

/**
 * Finds violations of the weak models that `model` implies. It first checks the strongest of them in near-linear time:
 * if that model holds, all do. Otherwise, the transactions in its violations (the suspects) contain every violation of
 * a weaker model, so only the suspects are checked against the definitions.
 */
export function weakIsolation(input: WeakInput): WeakSearch {
  const { txns, readsFrom, model, refuted } = input;
  const relevant = COMMIT_MODELS.filter(
    ({ kind }) => refutedBy(kind).has(model) && [...refutedBy(kind)].some((each) => !refuted.has(each)),
  );
  const direct = relevant.filter(({ kind }) => DIRECT_KINDS.has(kind));
  const transitive = relevant.filter(({ kind }) => !DIRECT_KINDS.has(kind));
  const sessions = sessionChains(txns, readsFrom.committed);
  const violations: WeakViolation[] = [];
  const undecided = new Set<AnomalyKind>();
  const causal = transitive.length > 0 ? causalSuspects(input, sessions) : undefined;
  if (causal !== undefined && isEmpty(causal)) return { violations, undecided };
  const written = new WrittenKeys(txns);
  if (causal !== undefined) check(transitive, causal);
  if (direct.length > 0) {
    const suspects = directSuspects(input, direct, sessions, written);
    if (!isEmpty(suspects)) check(direct, suspects);
  }
  return { violations: withoutImplied(violations), undecided };

  /** Checks the suspects against the definitions of these models. */
  function check(models: readonly WeakModel[], { nodes, stale }: Suspects): void {
    const scope = {
      txns,
      readsFrom,
      sessions,
      written,
      part: induced(input.graph, nodes),
      views: new Views(txns, readsFrom, sessions, input.steps),
      reads: readsFromAny(txns, readsFrom, nodes),
      stale,
      steps: input.steps,
    };
    for (const weak of models) {
      const found = commitViolations(weak, scope);
      violations.push(...found);
      if (found.length === 0 && input.steps.exhausted) undecided.add(weak.kind);
    }
  }
}

/** Drops the violations that a violation of a weaker model implies. */
function withoutImplied(violations: readonly WeakViolation[]): WeakViolation[] {
  const kinds = [...new Set(violations.map(({ model }) => model.kind))];
  const reported = kinds.filter(
    (kind) => !kinds.some((other) => other !== kind && isSubsumedBy(kind, other)),
  );
  return violations.filter(({ model }) => reported.includes(model.kind));
}

/** Whether `weaker` refutes every model that `stronger` refutes. */
function isSubsumedBy(stronger: AnomalyKind, weaker: AnomalyKind): boolean {
  const refuted = refutedBy(weaker);
  return [...refutedBy(stronger)].every((model) => refuted.has(model));
}
