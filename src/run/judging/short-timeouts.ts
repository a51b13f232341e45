import type { Anomaly, Verdict } from '../../../checkers/checker.ts';
import type { History } from '../../../histories/history.ts';
import { formatDuration, type Nanos, SECOND } from '../../core/world/nanos.ts';

/** The shortest timeout that is evidence of a liveness violation. Healthy systems can take several hundred ms. */
const MIN_TIMEOUT: Nanos = SECOND;

/** Drops liveness anomalies that involve a client timeout below `MIN_TIMEOUT`, since a response might still have arrived. */
export function withoutShortTimeouts(verdict: Verdict, history: History, timeout: Nanos): Verdict {
  if (timeout >= MIN_TIMEOUT || verdict.valid !== false || verdict.property !== 'liveness') return verdict;
  const hasTimedOut = (event: number) => event >= 0 && history.error(event) === 'timeout';
  const involvesTimeout = ({ ops }: Anomaly) =>
    ops.some((at) => hasTimedOut(at) || hasTimedOut(history.pair[at]!));
  const anomalies = verdict.anomalies.filter((anomaly) => !involvesTimeout(anomaly));
  if (anomalies.length > 0) return { ...verdict, anomalies };
  const reason = `client operations timed out after ${formatDuration(timeout)}, too soon to know whether they would have completed; --timeout ${formatDuration(MIN_TIMEOUT)} is long enough`;
  return { ...verdict, valid: 'unknown', anomalies, reason };
}
