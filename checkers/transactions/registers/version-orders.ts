import { type AnomalyKind, refutedBy } from '../anomalies.ts';
import type { Steps } from '../graph/steps.ts';
import type { ConsistencyModel } from '../models.ts';
import { ORDER_CLASSES, type OrderClass } from '../orders/classes.ts';
import type { OrderProblem } from '../orders/problem.ts';
import { type Refutation, refuteOrders } from '../orders/search.ts';

export interface OrderFinding {
  readonly kind: OrderClass;
  readonly refutation: Refutation;
}

export interface OrderSearch {
  readonly findings: readonly OrderFinding[];
  readonly undecided: ReadonlySet<AnomalyKind>;
  /** Whether some order of the versions has no cycle that refutes the model. */
  readonly possible: boolean;
}

/**
 * Finds the models that no version order satisfies, among the models that `model` implies and that are not refuted
 * yet. It tries the strongest model first, because if that holds, all do. Otherwise it works up from the weakest, and
 * skips models that are refuted along with a weaker model. `onlyKinds` restricts the anomaly kinds (default: all).
 */
export function searchVersionOrders(
  problem: OrderProblem,
  model: ConsistencyModel,
  refuted: ReadonlySet<ConsistencyModel>,
  steps: Steps,
  onlyKinds?: ReadonlySet<AnomalyKind>,
): OrderSearch {
  const all = ORDER_CLASSES.filter(({ kind }) => refutedBy(kind).has(model));
  const classes = onlyKinds === undefined ? all : all.filter(({ kind }) => onlyKinds.has(kind));
  const strongest = classes.at(-1) === all.at(-1) ? all.at(-1) : undefined;
  const undecided = new Set<AnomalyKind>();
  const outcome = new Map<OrderClass, ReturnType<typeof refuteOrders>>();
  if (strongest !== undefined && !isSubset(refutedBy(strongest.kind), refuted)) {
    outcome.set(strongest, refuteOrders(problem, strongest, steps));
    if (outcome.get(strongest) === 'possible') return { findings: [], undecided, possible: true };
  }
  const allRefuted = new Set(refuted);
  const findings: OrderFinding[] = [];
  for (const kind of classes) {
    if (isSubset(refutedBy(kind.kind), allRefuted)) continue;
    const refutation = outcome.get(kind) ?? refuteOrders(problem, kind, steps);
    if (refutation === 'undecided') undecided.add(kind.kind);
    else if (refutation !== 'possible') {
      findings.push({ kind, refutation });
      for (const refutedModel of refutedBy(kind.kind)) allRefuted.add(refutedModel);
    }
  }
  return { findings, undecided, possible: false };
}

function isSubset<T>(small: ReadonlySet<T>, large: ReadonlySet<T>): boolean {
  for (const item of small) if (!large.has(item)) return false;
  return true;
}
