import { DELIVERIES, MAX_OUTAGE } from '../../../checkers/any-run/final-state.ts';
import { OutageExcuses } from '../../../checkers/any-run/outage-excuses.ts';
import type { Anomaly, Verdict } from '../../../checkers/checker.ts';
import { ANOMALIES, type AnomalyName } from '../../../checkers/glossary/anomalies.ts';
import { formatTime } from '../../../checkers/history/describe.ts';
import type { History } from '../../../histories/history.ts';
import { OK } from '../../../histories/op.ts';
import { isAnswer } from '../../../histories/rejections.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { finalOperations } from './evidence.ts';
import { ReplicaReads } from './replica-reads.ts';

/** The anomalies that a late update can cause. */
const LAG_ANOMALIES: readonly string[] = [
  'unconverged',
  'missing',
  'lost',
  'lost-update',
  'invisible-write',
  'wrong-sum',
  'undelivered',
  'delivery',
  'self-delivery',
  'delivery-agreement',
] satisfies AnomalyName[];

/** Whether later reads may refute an anomaly. A user's checker may report lag under any name. */
export function mayBeLag({ kind }: Anomaly): boolean {
  return LAG_ANOMALIES.includes(kind) || !Object.hasOwn(ANOMALIES, kind);
}

/** Whether replicas or a queue still lagged when Momus stopped waiting out a clock jump, which may have delayed their timers. */
export function mayConvergeLater(spec: TestSpec, history: History): boolean {
  const reads = finalOperations(history, spec);
  const waited = reads.length === 0 ? 0 : history.time[reads.at(-1)!]! - history.time[reads[0]!]!;
  if (waited < MAX_OUTAGE) return false;
  const { clockSkew } = new OutageExcuses().read(history);
  if (clockSkew <= MAX_OUTAGE || waited >= MAX_OUTAGE + clockSkew) return false;
  // If a queue answered at once, Momus has waited for its messages.
  const event = history.op(Math.max(reads[0]!, history.pair[reads[0]!]!));
  return (DELIVERIES.has(event.f) && isAnswer(event)) || haveDiverged(history, reads);
}

/** Makes the verdicts `unknown` whose anomalies such a delay explains. */
export function withoutLateReplicas(
  verdicts: readonly Verdict[],
  spec: TestSpec,
  history: History,
): readonly Verdict[] {
  if (!verdicts.some(({ anomalies }) => anomalies.some(mayBeLag)) || !mayConvergeLater(spec, history))
    return verdicts;
  const { clockSkew } = new OutageExcuses().read(history);
  const reason = `some updates had not arrived, but clocks have been ${formatTime(clockSkew)} apart, which is too long to wait`;
  return verdicts.map((verdict) => {
    if (!verdict.anomalies.some(mayBeLag)) return verdict;
    const anomalies = verdict.anomalies.filter((anomaly) => !mayBeLag(anomaly));
    return anomalies.length > 0
      ? { ...verdict, anomalies }
      : { ...verdict, valid: 'unknown', anomalies, reason };
  });
}

function haveDiverged(history: History, reads: readonly number[]): boolean {
  const replicas = new ReplicaReads();
  for (const read of reads) {
    const end = history.pair[read]!;
    if (end >= 0 && history.type[end] === OK)
      replicas.note(history.op(read), history.node(end), history.value(end));
  }
  return replicas.diverging.length > 0;
}
