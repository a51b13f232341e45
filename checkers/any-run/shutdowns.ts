import type { History } from '../../histories/history.ts';
import { MAINTENANCE_DONE } from '../../histories/maintenance-events.ts';
import { NEMESIS } from '../../histories/op.ts';
import { SHUTDOWN_TIMEOUT, type ShutdownTimeout } from '../../histories/shutdown-events.ts';
import { blindSpot, blindSpotVerdictFields } from '../blind-spot.ts';
import type { Anomaly, BlindSpot, Verdict } from '../checker.ts';
import { formatTime } from '../history/describe.ts';
import { withoutUnsupportedEffects } from './unsupported.ts';

/**
 * Reports a server that did not exit after its stop signal: *hung-shutdown*. An excused timeout is a blind spot, unless a fault excused it
 * and a later graceful restart of the node has completed. Returns no verdict if there is nothing to report.
 */
export function hungShutdowns(history: History): Verdict[] {
  if (history.fCode(SHUTDOWN_TIMEOUT) < 0) return [];
  const anomalies: Anomaly[] = [];
  const excused = new Map<string | undefined, BlindSpot>();
  const doubtful = new Set<string | undefined>();
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS) continue;
    const { f, node, value } = history.op(i);
    if (
      f === MAINTENANCE_DONE &&
      (value as { readonly operation: string }).operation === 'restart' &&
      !doubtful.has(node)
    )
      excused.delete(node);
    if (f !== SHUTDOWN_TIMEOUT) continue;
    const { signal, waited, lines, excuse, staysDoubtful } = value as ShutdownTimeout;
    if (staysDoubtful) doubtful.add(node);
    const timeout = `${node} did not exit after ${signal}`;
    if (excuse === undefined) {
      const message = `${timeout}, and was killed after ${formatTime(waited)} without faults or clients. If it needs another signal or more time, declare stopSignal or stopsWithin.`;
      anomalies.push({ kind: 'hung-shutdown', message, ops: [i], stack: lines });
    } else excused.set(node, blindSpot('excused-shutdown', `${timeout}, which is excused because ${excuse}`));
  }
  if (anomalies.length + excused.size === 0) return [];
  const valid = anomalies.length === 0;
  const verdict: Verdict = {
    checker: 'shutdown',
    property: 'liveness',
    valid,
    anomalies,
    counts: valid ? {} : { 'hung-shutdown': anomalies.length },
    ...blindSpotVerdictFields(valid ? [...excused.values()] : []),
  };
  return [withoutUnsupportedEffects(verdict, history)];
}
