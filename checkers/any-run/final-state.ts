import { isClientProgramError } from '../../histories/client-program-errors.ts';
import type { History } from '../../histories/history.ts';
import { INVOKE, type Nanos, NEMESIS, OK } from '../../histories/op.ts';
import { isAnswer } from '../../histories/rejections.ts';
import { STUCK, STUCK_CHANGE, UNRECOVERED } from '../../histories/stuck-events.ts';
import { blindSpot, blindSpotVerdictFields } from '../blind-spot.ts';
import type { Anomaly, Checker, Verdict } from '../checker.ts';
import { count, formatTime } from '../history/describe.ts';
import { faultsOf } from '../history/fault-spans.ts';
import { permanentlyKilled } from '../history/faulty-nodes.ts';
import { CommonErrors } from './common-errors.ts';
import { RETURN_NULL, readsOfMissingKeys } from './missing-keys.ts';
import { OutageExcuses } from './outage-excuses.ts';
import { writes } from './reads.ts';

export interface FinalStateOptions {
  /** Returns the indexes of the invocations of the final reads. */
  readonly finalReads: (history: History) => readonly number[];
  /** If true, failed final reads are reported as a blind spot, and the verdict is not `unknown`. */
  readonly lenient?: boolean | undefined;
  /** Whether all faults were healed before the final reads, so that the system must recover. */
  readonly isHealed?: boolean | undefined;
}

/** Matches errors that say that the data is missing, rather than that the server is unreachable. */
const DATA_MISSING =
  /no such (table|key|stream|bucket|database|collection|queue|topic|index)|unknown (table|database|topic)|\b(table|key|stream|bucket|database|collection|queue|topic|index|relation)\b.{0,2000}\b(not found|does(n't| not) exist)/i;

/** A system that fails all operations for this long, after all faults have ended, has not recovered. */
export const MAX_OUTAGE: Nanos = 120e9;

/** The functions that take messages out of a queue. */
export const DELIVERIES: ReadonlySet<string> = new Set(['dequeue', 'drain']);

/**
 * Judges failed final reads, because a system that lost all its data or never recovered would pass every other checker.
 * Failures for `MAX_OUTAGE` are a violation of liveness: *never-delivered* for a queue with undelivered messages, and
 * otherwise *never-recovered*. If all final reads failed, but for a shorter time or with an excuse, the verdict is `unknown`.
 * If a node was killed permanently, the remaining nodes may be right not to respond, so the failed reads are only a blind spot.
 */
export function finalState({ finalReads, lenient = false, isHealed = false }: FinalStateOptions): Checker {
  return {
    name: 'final-state',
    about: 'finds systems that never recovered, and answers unknown if every final read failed',
    check(history): Verdict {
      const reads = finalReads(history);
      const verdict = { checker: 'final-state', anomalies: [], counts: { reads: reads.length }, vacuous: [] };
      const lastAnswer = reads.findLast((read) => isAnswered(history, read));
      const trailing = reads.filter((read) => lastAnswer === undefined || read > history.pair[lastAnswer]!);
      const excuses = () => new OutageExcuses().read(history);
      const missing = trailing.length > 0 ? readsOfMissingKeys(history) : undefined;
      const mayBeDeleted = missing !== undefined && trailing.every((read) => missing.get(read) === false);
      const outage = isHealed && !mayBeDeleted ? lastingOutage(history, trailing, excuses) : undefined;
      // A stuck server is the same violation, with better evidence.
      const isExplained =
        history.fCode(UNRECOVERED) >= 0 ||
        history.fCode(STUCK_CHANGE) >= 0 ||
        (outage !== undefined && history.fCode(STUCK) >= 0);
      if (isExplained) return { ...verdict, valid: true };
      if (outage !== undefined)
        return {
          ...verdict,
          valid: false,
          property: 'liveness',
          anomalies: [outage],
          counts: { ...verdict.counts, [outage.kind]: 1 },
        };
      if (reads.length === 0 || lastAnswer !== undefined) return { ...verdict, valid: true };
      const errors = new CommonErrors();
      for (const read of reads) errors.add(history, read);
      if (lenient || permanentlyKilled(history).size > 0)
        return {
          ...verdict,
          valid: true,
          ...blindSpotVerdictFields([
            blindSpot('unverified-writes', `every final read failed; ${errors.describe()}`),
          ]),
        };
      const failed = reads.length === 1 ? 'the final read failed' : `all ${reads.length} final reads failed`;
      const advice = mayBeDeleted
        ? `These keys may have no value; ${RETURN_NULL}`
        : conclusion(history, errors, reads, excuses());
      const reason = `${failed}; ${errors.describe()}. ${advice}`;
      return { ...verdict, valid: 'unknown', reason };
    },
  };
}

function isAnswered(history: History, invocation: number): boolean {
  const end = history.pair[invocation]!;
  return end >= 0 && isAnswer(history.op(end));
}

/** Returns the violation that these unanswered operations show, unless they are too close together or have an excuse. */
function lastingOutage(
  history: History,
  failed: readonly number[],
  excuses: () => OutageExcuses,
): Anomaly | undefined {
  const [first, last] = [failed[0], failed.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  const duration = history.time[last]! - history.time[first]!;
  if (duration < MAX_OUTAGE) return undefined;
  const errors = new CommonErrors();
  for (const read of failed) errors.add(history, read);
  if (isClientsFault(errors)) return undefined;
  const { reason, clockSkew } = excuses();
  if (duration < MAX_OUTAGE + clockSkew) return undefined;
  const { lastSuccess, acknowledgedWrites } = successesBefore(history, first);
  if (reason !== undefined || lastSuccess === undefined) return undefined;
  const ops = [first, last].map((read) => Math.max(read, history.pair[read]!));
  const evidence = `${count(failed.length, 'operation')} failed in a row over ${formatTime(duration)} without any fault; ${errors.describe()}`;
  const undelivered = DELIVERIES.has(history.fName(last)) ? countUndelivered(history) : 0;
  if (undelivered > 0)
    return {
      kind: 'never-delivered',
      message: `The queue never delivered ${count(undelivered, 'acknowledged message')}: ${evidence}.`,
      ops,
    };
  const loss = missingData(errors, acknowledgedWrites);
  return {
    kind: 'never-recovered',
    message: `The system never recovered: the last operation succeeded at ${formatTime(lastSuccess)}, and then ${evidence}.${loss === undefined ? '' : ` ${loss}.`}`,
    ops,
  };
}

/** Whether most of these operations failed because a client program did. */
function isClientsFault({ sorted }: CommonErrors): boolean {
  return (
    sorted.reduce((lead, [error, times]) => lead + (isClientProgramError(error) ? times : -times), 0) > 0
  );
}

/** Counts the acknowledged elements of a queue that no operation returned. */
function countUndelivered(history: History): number {
  const [enqueued, delivered] = [new Set<unknown>(), new Set<unknown>()];
  for (let i = 0; i < history.length; i++) {
    if (history.type[i] !== OK) continue;
    if (history.fName(i) === 'enqueue') enqueued.add(history.value(history.pair[i]!));
    else for (const element of [history.value(i)].flat()) delivered.add(element);
  }
  return [...enqueued].filter((element) => !delivered.has(element)).length;
}

function successesBefore(
  history: History,
  index: number,
): { lastSuccess?: Nanos | undefined; acknowledgedWrites: number } {
  let acknowledgedWrites = 0;
  let lastSuccess: Nanos | undefined;
  for (let i = 0; i < index; i++) {
    if (history.type[i] !== INVOKE || history.process[i] === NEMESIS) continue;
    const end = history.pair[i]!;
    if (end < 0 || history.type[end] !== OK) continue;
    lastSuccess = Math.max(lastSuccess ?? 0, history.time[end]!);
    if (writes({ f: history.fName(i), argument: history.value(i) })) acknowledgedWrites++;
  }
  return { lastSuccess, acknowledgedWrites };
}

function missingData(errors: CommonErrors, acknowledgedWrites: number): string | undefined {
  if (acknowledgedWrites === 0 || !errors.sorted.some(([error]) => DATA_MISSING.test(error)))
    return undefined;
  return `The system reports that its data is missing, so acknowledged data is gone (${count(acknowledgedWrites, 'write')})`;
}

/** How long final reads must keep failing before the system is reported as never having recovered, in ns. */
const MIN_OUTAGE = 1e9;

/** Explains what the failed final reads imply: the data is lost, the system never recovered, or the run is inconclusive. */
function conclusion(
  history: History,
  errors: CommonErrors,
  reads: readonly number[],
  excuses: OutageExcuses,
): string {
  if (isClientsFault(errors)) return 'Fix the client program, so that it responds to every operation';
  const first = reads[0]!;
  const { lastSuccess, acknowledgedWrites } = successesBefore(history, first);
  const loss = missingData(errors, acknowledgedWrites);
  if (loss !== undefined) return loss;
  const lastRepairTime = faultsOf(history).spans.reduce((last, { end }) => Math.max(last, end), -1);
  if (lastSuccess === undefined || lastRepairTime < 0 || lastRepairTime > history.time[first]!)
    return 'Nothing shows that the acknowledged data still exists';
  if (history.time[reads.at(-1)!]! - history.time[first]! < MIN_OUTAGE)
    return 'The system may only need time to recover: wait until it is ready, and retry the read';
  const times = `the last operation succeeded at ${formatTime(lastSuccess)}, and the last fault ended at ${formatTime(lastRepairTime)}`;
  const reason = excuses.reason ?? (excuses.clockSkew > 0 ? 'a clock has jumped' : undefined);
  if (reason === undefined) return `The system never recovered: ${times}`;
  return `The system did not recover: ${times}. That is not reported as never-recovered, because ${reason}, after which a correct system may stay unavailable; to decide, repeat the run without that fault`;
}
