import type { Anomaly } from '../../../checkers/checker.ts';
import { exactSpansOf, type FaultSpan, hadEffect } from '../../../checkers/history/fault-spans.ts';
import { scalarsIn } from '../../../checkers/history/subjects.ts';
import type { History } from '../../../histories/history.ts';
import { INFO, INVOKE, NEMESIS, OK } from '../../../histories/op.ts';
import { destroys } from '../../core/faults/kinds.ts';
import { counted } from '../../core/text/counts.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { decisiveEvents } from '../decisive-events.ts';
import { type LostWrite, lostWriteOf } from '../lost-write.ts';
import { type ProofRow, rowAround } from '../proof-row.ts';
import { completionText, invocationText } from '../proof-table.ts';
import { relevantFaults, withoutRecovery } from '../relevant-faults.ts';
import { eventOf, violationTime } from '../violation-time.ts';
import type { Candidate } from './entry.ts';

/** The parts of a timeline that depend on the kind of violation. */
export interface TimelineParts {
  readonly entries: readonly Candidate[];
  /** The moments near which the cause probably lies. */
  readonly focus: readonly Nanos[];
  /** The faults that must be shown. */
  readonly suspects: readonly FaultSpan[];
}

const MAX_OPERATIONS = 6;
const MAX_SUSPECTS = 2;

export function isStuck({ kind }: Anomaly): boolean {
  return ['unresponsive', 'deadlock', 'livelock', 'never-recovered', 'hung-shutdown'].includes(kind);
}

/** The node of the event that is the violation, if there is one. */
export function nodeOf(anomaly: Anomaly, history: History): string | undefined {
  const event = eventOf(anomaly, history);
  return event === undefined ? undefined : history.node(event);
}

export function evidenceOf(anomaly: Anomaly, history: History): TimelineParts {
  const { observations, kind } = anomaly;
  if (observations !== undefined) {
    const entries = observations.map(({ node, time, text }) => entryAt(time, `${node} ${text}`));
    // A node that contradicts an earlier observation has often forgotten something in a restart.
    const [first, last] = [observations[0]!, observations.at(-1)!];
    const restarts = exactSpansOf(history).filter(
      (span) =>
        destroys(span.kind, 'memory') &&
        span.node === last.node &&
        span.begin >= first.time &&
        span.begin <= last.time,
    );
    return { entries, focus: entries.map(({ time }) => time), suspects: restarts.slice(0, 1) };
  }
  if (isStuck(anomaly)) return ofStuckNode(anomaly, history);
  const decisive = withoutRecovery(anomaly);
  const suspects = relevantFaults(decisive, history, exactSpansOf(history)).spans.slice(0, MAX_SUSPECTS);
  if (eventOf(anomaly, history) === undefined) return { ...ofOperations(decisive, history), suspects };
  const time = violationTime(anomaly, history);
  const text = `${nodeOf(anomaly, history) ?? ''} ${kind}`.trim();
  return { entries: [entryAt(time, text)], focus: [time], suspects };
}

/** A node is found stuck minutes after the cause, so the focus is on its last success. */
function ofStuckNode(anomaly: Anomaly, history: History): TimelineParts {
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

function ofOperations(anomaly: Anomaly, history: History): Omit<TimelineParts, 'suspects'> {
  const rowsOf = (events: readonly number[]) => {
    const rows = events.filter((i) => history.process[i] !== NEMESIS).map((i) => rowAround(history, i));
    return [...new Map(rows.map((row) => [row.first, row])).values()].sort((a, b) => timeOf(a) - timeOf(b));
  };
  const all = rowsOf(anomaly.ops).map((row) => entryAt(timeOf(row), operationText(row, anomaly)));
  // The last updates decide the values that replicas end with.
  const entries = all.toSpliced(
    anomaly.kind === 'unconverged' ? 0 : MAX_OPERATIONS / 2,
    Math.max(0, all.length - MAX_OPERATIONS),
  );
  const focus = rowsOf(decisiveEvents(anomaly, history)).flatMap((row) => [row.start, timeOf(row)]);
  const isStale = anomaly.kind === 'stale';
  const lost = lostWriteOf(isStale ? { ...anomaly, kind: 'lost' } : anomaly, history);
  if (!lost?.isCertain) return { entries, focus };
  const { value, seen } = lost;
  const misses = readsThatMiss(lost, history);
  const firstMiss = misses[0]?.end;
  const missAt = (time: Nanos) => {
    const node = misses.find(({ end }) => end === time)?.node ?? lost.missedOn;
    return entryAt(time, `a read${node === undefined ? '' : ` at ${node}`} misses ${value}`);
  };
  // An earlier read than that of the counterexample may be the first evidence.
  const missed = isStale ? (firstMiss ?? lost.missed) : lost.missed;
  const shown =
    missed < violationTime(anomaly, history)
      ? [...entries.filter(({ time }) => time < missed), missAt(missed)]
      : entries;
  const moments = [entries[0]!.time, ...focus.filter((time) => time <= missed)];
  if (isStale) return { entries: shown, focus: [...moments, missed] };
  if (seen === undefined || seen >= missed) return { entries: shown, focus: moments };
  // A value that disappears and returns shows that replicas differed long before its final loss.
  const hasReturned = firstMiss !== undefined && firstMiss < seen;
  const lastSeen = entryAt(seen, `the last read that returns ${value} begins`);
  return {
    entries: [...(hasReturned ? [missAt(firstMiss)] : []), lastSeen, ...shown],
    focus: [...moments, hasReturned ? firstMiss : seen],
  };
}

/** The reads of a collection that began after a write was acknowledged and lack its value, in the order of their responses. */
function readsThatMiss(
  { operation, isUnacknowledged, key, value, missed }: LostWrite,
  history: History,
): ProofRow[] {
  const reads: ProofRow[] = [];
  if (operation === undefined || isUnacknowledged) return reads;
  for (let i = 0; i < history.length && history.time[i]! <= missed; i++) {
    if (history.type[i] !== OK || history.fName(i) !== 'read' || history.time[i]! <= operation.end) continue;
    const read = rowAround(history, i);
    const isRelevant = read.start > operation.end && read.key === key && Array.isArray(read.answered);
    if (isRelevant && !scalarsIn(read.answered).includes(value)) reads.push(read);
  }
  return reads;
}

/** The updates of unknown outcome that each leader received by `last`. Such updates often leave logs in conflict. */
export function indeterminateEntries(
  history: History,
  leaders: readonly Candidate[],
  last: Nanos,
): Candidate[] {
  const rows: ProofRow[] = [];
  for (let i = 0; i < history.length && history.time[i]! < last; i++) {
    const isUpdate =
      history.type[i] === INVOKE && history.process[i] !== NEMESIS && history.fName(i) !== 'read';
    if (isUpdate && history.type[history.pair[i]!] === INFO) rows.push(rowAround(history, i));
  }
  return leaders.flatMap(({ node, time, end = time }) => {
    const [first, ...others] = rows.filter(
      (row) => row.node === node && row.start >= time && row.start < end,
    );
    if (first === undefined) return [];
    const more = others.length === 0 ? '' : ` and ${counted(others.length, 'later update')}`;
    return {
      time: first.start,
      kind: 'event',
      text: `${invocationText(first)}${more} at ${node}: outcome unknown`,
    };
  });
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
