import type { History } from '../../histories/history.ts';
import { FAIL, INVOKE, NEMESIS, OK } from '../../histories/op.ts';
import { blindSpot, listing } from '../blind-spot.ts';
import type { Checker, Verdict } from '../checker.ts';
import { count, formatTime } from '../history/describe.ts';
import { faultsOf } from '../history/fault-spans.ts';
import { goneForGood } from '../history/faulty-nodes.ts';
import { CommonErrors } from './common-errors.ts';
import { ANSWERS, YIELDED } from './progress.ts';
import { writes } from './reads.ts';

export interface FinalStateOptions {
  /** Returns the indexes of the invocations of the final reads. */
  readonly finalReads: (history: History) => readonly number[];
  /** Reports a blind spot in place of `unknown`. */
  readonly lenient?: boolean | undefined;
}

/** Errors with which a server says that the data itself is missing, as opposed to being unreachable. */
const DATA_MISSING =
  /no such (table|key|stream|bucket|database|collection|queue|topic|index)|unknown (table|database|topic)|\b(table|key|stream|bucket|database|collection|queue|topic|index|relation)\b.*\b(not found|does(n't| not) exist)/i;

/**
 * Returns `unknown` if every final read failed, because a system that lost all its data or never recovered
 * would pass every other checker. If a node was killed permanently, the others may be right not to respond,
 * so the failed reads are only a blind spot.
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
      if (lenient || goneForGood(history).size > 0)
        return {
          ...verdict,
          valid: true,
          ...listing([blindSpot('unverified-writes', `every final read failed; ${errors.describe()}`)]),
        };
      const failed = reads.length === 1 ? 'the final read failed' : `all ${reads.length} final reads failed`;
      const reason = `${failed}; ${errors.describe()}. ${conclusion(history, errors, reads)}`;
      return { ...verdict, valid: 'unknown', reason };
    },
  };
}

function isAnswered(history: History, invocation: number): boolean {
  const end = history.pair[invocation]!;
  if (end < 0) return false;
  const error = history.error(end) ?? '';
  return (
    history.type[end] === OK || (history.type[end] === FAIL && (ANSWERS.has(error) || YIELDED.has(error)))
  );
}

/** How long final reads must keep failing before the system is reported as never having recovered, in ns. */
const LASTING = 1e9;

/** States what the failed final reads show. */
function conclusion(history: History, errors: CommonErrors, reads: readonly number[]): string {
  const first = reads[0]!;
  let acknowledged = 0;
  let lastSuccess: number | undefined;
  for (let i = 0; i < first; i++) {
    if (history.type[i] !== INVOKE || history.process[i] === NEMESIS) continue;
    const end = history.pair[i]!;
    if (end < 0 || history.type[end] !== OK) continue;
    lastSuccess = Math.max(lastSuccess ?? 0, history.time[end]!);
    if (writes({ f: history.fName(i), argument: history.value(i) })) acknowledged++;
  }
  if (acknowledged > 0 && errors.sorted.some(([error]) => DATA_MISSING.test(error)))
    return `The system reports that its data is missing, so acknowledged data is gone (${count(acknowledged, 'write')})`;
  const repaired = faultsOf(history).spans.reduce((last, { end }) => Math.max(last, end), -1);
  if (lastSuccess === undefined || repaired < 0 || repaired > history.time[first]!)
    return 'Nothing shows that the acknowledged data still exists';
  if (history.time[reads.at(-1)!]! - history.time[first]! < LASTING)
    return 'The system may only need time to recover: wait until it is ready, and retry the read';
  return `The system never recovered: the last operation succeeded at ${formatTime(lastSuccess)}, and the last fault ended at ${formatTime(repaired)}`;
}
