import type { Anomaly } from '../../../checkers/checker.ts';
import { exactSpansOf, type FaultSpan, hadEffect } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import { NEMESIS, OK } from '../../../histories/op.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { decisiveEvents } from '../decisive-events.ts';
import { lostWriteOf } from '../lost-write.ts';
import { type ProofRow, rowAround } from '../proof-row.ts';
import { completionText, invocationText } from '../proof-table.ts';
import { relevantFaults } from '../relevant-faults.ts';
import { eventOf, violationTime } from '../violation-time.ts';
import type { Candidate } from './entry.ts';

/** The parts of a timeline that depend on the kind of violation. */
export interface Evidence {
  readonly entries: readonly Candidate[];
  /** The moments near which the cause probably lies. */
  readonly focus: readonly Nanos[];
  /** The faults that must be shown. */
  readonly suspects: readonly FaultSpan[];
}

const MAX_OPERATIONS = 6;
const MAX_SUSPECTS = 2;

export function isStuck({ kind }: Anomaly): boolean {
  return ['unresponsive', 'deadlock', 'livelock', 'never-recovered'].includes(kind);
}

/** The node of the event that is the violation, if there is one. */
export function nodeOf(anomaly: Anomaly, history: History): string | undefined {
  const event = eventOf(anomaly, history);
  return event === undefined ? undefined : history.node(event);
}

export function evidenceOf(anomaly: Anomaly, history: History): Evidence {
  const { observations, kind } = anomaly;
  if (observations !== undefined) {
    const entries = observations.map(({ node, time, text }) => entryAt(time, `${node} ${text}`));
    return { entries, focus: entries.map(({ time }) => time), suspects: [] };
  }
  if (isStuck(anomaly)) return ofStuckNode(anomaly, history);
  const suspects = relevantFaults(anomaly, history, exactSpansOf(history)).spans.slice(0, MAX_SUSPECTS);
  if (eventOf(anomaly, history) === undefined) return { ...ofOperations(anomaly, history), suspects };
  const time = violationTime(anomaly, history);
  const text = `${nodeOf(anomaly, history) ?? ''} ${kind}`.trim();
  return { entries: [entryAt(time, text)], focus: [time], suspects };
}

/** A node is found stuck minutes after the cause, so the focus is on its last success. */
function ofStuckNode(anomaly: Anomaly, history: History): Evidence {
  const node = nodeOf(anomaly, history);
  const isSuccess = (i: number) => history.type[i] === OK && history.process[i] !== NEMESIS;
  // If only some kinds of operations fail, the counterexample begins with their last success.
  let last = anomaly.ops[0] ?? -1;
  if (!isSuccess(last))
    while (last >= 0 && !(isSuccess(last) && (node === undefined || history.node(last) === node))) last--;
  const row = last < 0 ? undefined : rowAround(history, last);
  const later = exactSpansOf(history).filter(
    (span) => span.from > (row?.first ?? -1) && hadEffect(span, history),
  );
  const suspects = [later[0], later.find((span) => span.node === node)].filter((span) => span !== undefined);
  const found = entryAt(
    violationTime(anomaly, history),
    `${node ?? 'the system'} is found stuck (${anomaly.kind})`,
  );
  const success = row && entryAt(row.end!, `last success: ${operationText(row, anomaly)}`);
  return { entries: success ? [success, found] : [found], focus: [success?.time ?? 0], suspects };
}

function ofOperations(anomaly: Anomaly, history: History): Omit<Evidence, 'suspects'> {
  const rowsOf = (events: readonly number[]) => {
    const rows = events.filter((i) => history.process[i] !== NEMESIS).map((i) => rowAround(history, i));
    return [...new Map(rows.map((row) => [row.first, row])).values()].sort((a, b) => timeOf(a) - timeOf(b));
  };
  const all = rowsOf(anomaly.ops).map((row) => entryAt(timeOf(row), operationText(row, anomaly)));
  const entries = all.toSpliced(MAX_OPERATIONS / 2, Math.max(0, all.length - MAX_OPERATIONS));
  const focus = rowsOf(decisiveEvents(anomaly, history)).flatMap((row) => [row.start, timeOf(row)]);
  const lost = lostWriteOf(anomaly, history);
  if (!lost?.isCertain || lost.missed >= violationTime(anomaly, history)) return { entries, focus };
  // An earlier read than that of the counterexample is the first evidence of the loss.
  const earlier = entries.filter(({ time }) => time < lost.missed);
  return { entries: [...earlier, entryAt(lost.missed, `a read misses ${lost.value}`)], focus };
}

/** An operation is listed at its response or, if its outcome is unknown, at its invocation. */
function timeOf({ outcome, start, end = start }: ProofRow): Nanos {
  return outcome === 'info' ? start : end;
}

function operationText(row: ProofRow, { key }: Anomaly): string {
  return `${invocationText(row, key)}${row.node === undefined ? '' : ` at ${row.node}`}: ${completionText(row)}`;
}

function entryAt(time: Nanos, text: string): Candidate {
  return { time, kind: 'evidence', text, isPinned: true };
}
