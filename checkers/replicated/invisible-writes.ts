import type { History } from '../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../histories/op.ts';
import { LATE_WRITE, type LateWrite } from '../../histories/stuck-events.ts';
import type { Anomaly, Verdict } from '../checker.ts';
import { counterexample } from '../glossary/guarantees.ts';
import { describeOp, formatTime } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { type Operation, operationAt } from '../history/operations.ts';
import { written } from '../history/overwritten.ts';
import { phrase } from '../history/phrase.ts';

const UPDATES: readonly string[] = ['write', 'cas', 'add'];

/** An acknowledged update of a register or a set, and a read that lacks it. */
export interface Loss {
  readonly update: Operation;
  readonly read: Operation;
}

/** Whether the result of a read contains the value of an update. */
export function shows(result: unknown, update: Operation): boolean {
  const values: readonly unknown[] = update.f === 'add' && Array.isArray(result) ? result : [result];
  return values.some((value) => identity(value) === identity(written(update)));
}

/** Returns the latest update that an anomaly calls lost, if a later read could refute that. */
export function lossIn({ kind, ops: events }: Anomaly, history: History): Loss | undefined {
  if (kind !== 'lost' && kind !== 'lost-update') return undefined;
  const ops = events
    .map((i) => (history.type[i] === INVOKE ? i : history.pair[i]!))
    .filter((i) => i >= 0 && history.process[i] !== NEMESIS)
    .toSorted((a, b) => a - b)
    .map((i) => operationAt(history, i))
    .filter(({ outcome }) => outcome === 'ok');
  const read = ops.findLast(({ f }) => f === 'read');
  const update =
    read && ops.findLast((op) => UPDATES.includes(op.f) && op.end < read.begin && !shows(read.result, op));
  return update && { update, read };
}

/** Renames the losses whose write has appeared after the final reads. They remain violations. */
export function withInvisibleWrites(verdict: Verdict, history: History): Verdict {
  const code = history.fCode(LATE_WRITE);
  if (code < 0 || verdict.anomalies.length === 0) return verdict;
  const sightings = new Map<string, number>();
  const idOf = ({ key, value }: Pick<LateWrite, 'key' | 'value'>): string => JSON.stringify([key, value]);
  for (let i = 0; i < history.length; i++)
    if (history.f[i] === code) sightings.set(idOf(history.value(i) as LateWrite), i);
  const counts = { ...verdict.counts };
  const anomalies = verdict.anomalies.map((anomaly): Anomaly => {
    const loss = lossIn(anomaly, history);
    const event = loss && sightings.get(idOf({ key: loss.update.key, value: written(loss.update) }));
    if (loss === undefined || event === undefined) return anomaly;
    counts['invisible-write'] = (counts['invisible-write'] ?? 0) + 1;
    if (anomaly.kind in counts && --counts[anomaly.kind]! === 0) delete counts[anomaly.kind];
    return invisibleWrite(history, anomaly, loss, event);
  });
  return { ...verdict, anomalies, counts };
}

function invisibleWrite(history: History, anomaly: Anomaly, { update, read }: Loss, event: number): Anomaly {
  const { finalReads } = history.value(event) as LateWrite;
  const delay = formatTime(history.time[event]! - update.endTime);
  const explanation = phrase`${describeOp(history, update.event)} was acknowledged, but no final read returned it: see
    ${describeOp(history, read.event)}. It is not lost: ${history.node(event)!} returned it ${delay} after the acknowledgement. The
    system may apply a write only when the next write arrives.`;
  const ops = [...new Set([...anomaly.ops, ...finalReads])].sort((a, b) => a - b);
  return { ...anomaly, kind: 'invisible-write', ...counterexample('invisible-write', explanation), ops };
}
