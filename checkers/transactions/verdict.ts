import type { Anomaly, Verdict } from '../checker.ts';
import type { Findings } from '../findings.ts';
import { type AnomalyKind, REFUTES, refutedBy } from './anomalies.ts';
import type { Transactions } from './input/micro-operations.ts';
import { CONSISTENCY_MODELS, type ConsistencyModel, impliedBy, strongest, weakest } from './models.ts';

export interface AnomalySearchResult {
  /** Every kind of anomaly that was found, whether or not it is reported. */
  readonly found: ReadonlySet<AnomalyKind>;
  /** Anomaly kinds that could be neither found nor ruled out, with the reason. */
  readonly undecided: ReadonlyMap<AnomalyKind, string>;
  readonly vacuous: readonly string[];
  /** The number of transactions known to have committed, including those with an unknown outcome whose writes were read. */
  readonly committed: number;
  /** The number of transactions that the client saw succeed. */
  readonly acknowledged: number;
}

/** Builds the verdict for a history of transactions: which models its anomalies refute, and whether `model` is among them. */
export function transactionVerdict(
  checker: string,
  model: ConsistencyModel,
  txns: Transactions,
  findings: Findings,
  searched: AnomalySearchResult,
): Verdict {
  // Reports show the first anomaly, so it must not be one that the model allows.
  const isAllowed = ({ kind }: Anomaly) =>
    Number(kind in REFUTES && !refutedBy(kind as AnomalyKind).has(model));
  const anomalies = findings.anomalies().sort((a, b) => isAllowed(a) - isAllowed(b));
  const refuted = new Set<ConsistencyModel>();
  for (const kind of searched.found) for (const other of refutedBy(kind)) refuted.add(other);
  const unproven = new Set<ConsistencyModel>();
  for (const kind of searched.undecided.keys()) {
    for (const other of refutedBy(kind)) if (!refuted.has(other)) unproven.add(other);
  }
  const implied = CONSISTENCY_MODELS.filter((other) => impliedBy(model).has(other));
  const undecided = implied.filter((other) => unproven.has(other));
  const possible = new Set(implied.filter((other) => !refuted.has(other) && !unproven.has(other)));
  const valid = refuted.has(model) ? false : unproven.has(model) ? 'unknown' : true;
  const vacuous = [...searched.vacuous];
  if (searched.acknowledged === 0) vacuous.push('no transaction was acknowledged');
  return {
    checker,
    valid,
    anomalies,
    counts: {
      transactions: txns.size,
      acknowledged: searched.acknowledged,
      committed: searched.committed,
      ...findings.counts(),
    },
    compared: { count: searched.committed, unit: 'transaction' },
    vacuous,
    ...(undecided.length > 0 ? { notes: [`neither proven nor refuted: ${undecided.join(', ')}`] } : {}),
    ...(valid === 'unknown' ? { reason: reasonOf(model, searched.undecided) } : {}),
    details: {
      model,
      weakestBroken: weakest(refuted),
      strongestPossible: strongest(possible),
      undecided,
    },
  };
}

/** Explains why a model is undecided, such as `cannot say whether there is G2-item: the steps ran out`. */
function reasonOf(model: ConsistencyModel, undecided: ReadonlyMap<AnomalyKind, string>): string {
  const byReason = new Map<string, AnomalyKind[]>();
  for (const [kind, reason] of undecided) {
    if (!refutedBy(kind).has(model)) continue;
    byReason.set(reason, [...(byReason.get(reason) ?? []), kind]);
  }
  // Only the least severe kinds are named. A kind is more severe than another if it refutes all of that kind's models, and more.
  const isWorse = (kind: AnomalyKind, other: AnomalyKind): boolean =>
    refutedBy(kind).size > refutedBy(other).size &&
    [...refutedBy(other)].every((each) => refutedBy(kind).has(each));
  return [...byReason]
    .map(([reason, kinds]) => {
      const mildest = kinds.filter((kind) => !kinds.some((other) => isWorse(kind, other)));
      return `cannot say whether there is ${mildest.join(' or ')}: ${reason}`;
    })
    .join('; ');
}
