import type { History } from '../../histories/history.ts';
import { FAIL, INVOKE, NEMESIS, OK } from '../../histories/op.ts';
import { blindSpot, blindSpotVerdictFields } from '../blind-spot.ts';
import type { Checker, Verdict } from '../checker.ts';
import { count, formatTime } from '../history/describe.ts';
import { faultsOf } from '../history/fault-spans.ts';
import { permanentlyKilled } from '../history/faulty-nodes.ts';
import { CommonErrors } from './common-errors.ts';
import { CONTENTION_CODES, RESPONSE_CODES } from './progress.ts';
import { writes } from './reads.ts';

export interface FinalStateOptions {
  /** Returns the indexes of the invocations of the final reads. */
  readonly finalReads: (history: History) => readonly number[];
  /** If true, failed final reads are reported as a blind spot, and the verdict is not `unknown`. */
  readonly lenient?: boolean | undefined;
}

/** Matches errors that say that the data is missing, rather than that the server is unreachable. */
const DATA_MISSING =
  /no such (table|key|stream|bucket|database|collection|queue|topic|index)|unknown (table|database|topic)|\b(table|key|stream|bucket|database|collection|queue|topic|index|relation)\b.*\b(not found|does(n't| not) exist)/i;

/**
 * Returns `unknown` if every final read failed, because a system that lost all its data or never recovered would pass
 * every other checker. If a node was killed permanently, the remaining nodes may be right not to respond, so the
 * failed reads are only a blind spot.
 */
export function finalState({ finalReads, lenient = false }: FinalStateOptions): Checker {
  return {
    name: 'final-state',
    about: 'answers unknown if every final read failed, since lost data would go unnoticed',
    check(history): Verdict {
      const reads = finalReads(history);
      const verdict = { checker: 'final-state', anomalies: [], counts: { reads: reads.length }, vacuous: [] };
      if (reads.length === 0 || reads.some((read) => isAnswered(history, read)))
        return { ...verdict, valid: true };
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
      const reason = `${failed}; ${errors.describe()}. ${conclusion(history, errors, reads)}`;
      return { ...verdict, valid: 'unknown', reason };
    },
  };
}

/** Whether the operation succeeded, or was rejected in a way that shows a working system (such as a `cas` mismatch). */
function isAnswered(history: History, invocation: number): boolean {
  const end = history.pair[invocation]!;
  if (end < 0) return false;
  const error = history.error(end) ?? '';
  return (
    history.type[end] === OK ||
    (history.type[end] === FAIL && (RESPONSE_CODES.has(error) || CONTENTION_CODES.has(error)))
  );
}

/** How long final reads must keep failing before the system is reported as never having recovered, in ns. */
const MIN_OUTAGE = 1e9;

/** Explains what the failed final reads imply: the data is lost, the system never recovered, or the run is inconclusive. */
function conclusion(history: History, errors: CommonErrors, reads: readonly number[]): string {
  const first = reads[0]!;
  let acknowledgedWrites = 0;
  let lastSuccess: number | undefined;
  for (let i = 0; i < first; i++) {
    if (history.type[i] !== INVOKE || history.process[i] === NEMESIS) continue;
    const end = history.pair[i]!;
    if (end < 0 || history.type[end] !== OK) continue;
    lastSuccess = Math.max(lastSuccess ?? 0, history.time[end]!);
    if (writes({ f: history.fName(i), argument: history.value(i) })) acknowledgedWrites++;
  }
  if (acknowledgedWrites > 0 && errors.sorted.some(([error]) => DATA_MISSING.test(error)))
    return `The system reports that its data is missing, so acknowledged data is gone (${count(acknowledgedWrites, 'write')})`;
  const lastRepairTime = faultsOf(history).spans.reduce((last, { end }) => Math.max(last, end), -1);
  if (lastSuccess === undefined || lastRepairTime < 0 || lastRepairTime > history.time[first]!)
    return 'Nothing shows that the acknowledged data still exists';
  if (history.time[reads.at(-1)!]! - history.time[first]! < MIN_OUTAGE)
    return 'The system may only need time to recover: wait until it is ready, and retry the read';
  return `The system never recovered: the last operation succeeded at ${formatTime(lastSuccess)}, and the last fault ended at ${formatTime(lastRepairTime)}`;
}
