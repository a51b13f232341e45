import type { Anomaly, Verdict } from '../../../checkers/checker.ts';
import { faultsOf } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import type { DataTrail } from '../../core/world/data-trail.ts';
import { type LostWrite, lostWriteOf } from '../lost-write.ts';
import { destroysData } from '../relevant-faults.ts';

/** The write that the trail of a run follows: the first lost write among the checkers' first violations. */
export function followedWriteOf(verdicts: readonly Verdict[], history: History): LostWrite | undefined {
  const mayBeDestroyed = faultsOf(history).spans.some(({ kind }) => destroysData(kind));
  return verdicts
    .map(({ anomalies: [first] }) => first && lostWriteOf(first, history))
    .find((write) => write !== undefined && (write.isCertain || mayBeDestroyed));
}

/** Returns a predicate for the violations that a trail explains. The value alone does not identify a write, since keys may share values. */
export function explainedBy(
  trail: DataTrail | undefined,
  verdicts: readonly Verdict[],
  history: History,
): (anomaly: Anomaly) => boolean {
  const followed = trail && followedWriteOf(verdicts, history);
  if (followed === undefined || followed.value !== trail?.value) return () => false;
  return (anomaly) => {
    const lost = lostWriteOf(anomaly, history);
    return (
      lost?.value === followed.value &&
      lost.key === followed.key &&
      lost.operation?.start === followed.operation?.start
    );
  };
}
