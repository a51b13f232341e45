import type { Verdict } from './checker.ts';
import { type AnomalyKind, REFUTES, refutedBy } from './transactions/anomalies.ts';

/**
 * Moves the most severe anomaly to the front, and keeps the order of the rest. A transactional anomaly is
 * more severe if it refutes a strict superset of models. Otherwise, data loss is more severe than any other
 * anomaly.
 */
export function strongestFirst(verdict: Verdict): Verdict {
  const [first, ...others] = verdict.anomalies;
  if (first === undefined) return verdict;
  const strongest = others.reduce((best, other) => (isStronger(other.kind, best.kind) ? other : best), first);
  const rest = verdict.anomalies.filter((anomaly) => anomaly !== strongest);
  return { ...verdict, anomalies: [strongest, ...rest] };
}

function isStronger(kind: string, than: string): boolean {
  if (!isTransactional(kind) || !isTransactional(than)) return isLoss(kind) && !isLoss(than);
  const [refuted, otherRefuted] = [refutedBy(kind), refutedBy(than)];
  return refuted.size > otherRefuted.size && [...otherRefuted].every((model) => refuted.has(model));
}

function isTransactional(kind: string): kind is AnomalyKind {
  return Object.hasOwn(REFUTES, kind);
}

function isLoss(kind: string): boolean {
  return kind.startsWith('lost');
}
