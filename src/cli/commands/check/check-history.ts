import { vacuity } from '../../../../checkers/any-run/vacuity.ts';
import { blindSpot } from '../../../../checkers/blind-spot.ts';
import type { Checker, Verdict } from '../../../../checkers/checker.ts';
import { runChecker } from '../../../../checkers/compose.ts';
import { renumbered } from '../../../../checkers/renumbered.ts';
import { strongestFirst } from '../../../../checkers/strongest-first.ts';
import { separateConcurrentCalls } from '../../../../histories/concurrent-calls.ts';
import type { History } from '../../../../histories/history.ts';
import { HistoryTooLarge } from '../../../../histories/history-file-error.ts';
import { readHistory } from '../../../../histories/read.ts';
import { blindSpotVerdicts } from '../../../core/spec/blind-spots.ts';
import { findingOf, tracesOf } from '../../../report/record/judged.ts';
import { describeError, isUserError } from '../../../run/perform/describe-error.ts';
import type { CheckMessage, CheckTask } from './check-task.ts';
import {
  checkerChooser,
  requireInvocations,
  requireRecognizedWrites,
  successesIfNone,
} from './chosen-checkers.ts';
import { withHints } from './hints.ts';
import { tuplesOf } from './tuples.ts';

type Send = (news: CheckMessage) => void;

/** The missing events may have a violation, so the rest passes only if the user accepts that. */
const CUT_SHORT: Checker = {
  name: 'file',
  about: 'the file is complete',
  check: () =>
    blindSpotVerdicts('file', [
      blindSpot('truncated-history', 'the file is truncated, so its last events were not checked'),
    ])[0]!,
};

/** Reads and checks a history, and sends a message after each step. Never rejects: errors are sent, too. */
export async function checkHistory(task: CheckTask, send: Send): Promise<void> {
  try {
    await judgeFile(task, send);
  } catch (error) {
    if (error instanceof HistoryTooLarge) send({ news: 'too-large', message: error.message });
    else send({ news: 'failed', message: describeError(error), usage: isUserError(error) });
  }
}

async function judgeFile({ file, path, format, flags, budget, from }: CheckTask, send: Send): Promise<void> {
  // Reject invalid flags before reading a possibly large file.
  const chooseCheckers = checkerChooser(flags);
  const splitsCalls = flags.concurrentProcesses === true;
  const processes = splitsCalls ? 'any' : 'sequential';
  const parsed = await readHistory(path, { format, processes, tuples: tuplesOf(flags), name: file });
  const history = splitsCalls ? separateConcurrentCalls(parsed.history, file) : parsed.history;
  const { checkers, takenFor } = chooseCheckers(history, file);
  requireInvocations(checkers, history, file);
  requireRecognizedWrites(checkers, history, file);
  const allCheckers = [
    ...checkers,
    ...successesIfNone(checkers, history),
    vacuity(),
    ...(parsed.isCutShort ? [CUT_SHORT] : []),
  ];
  send({
    news: 'read',
    events: history.length,
    warnings: parsed.warnings.map(({ message }) => message),
    takenFor,
    checkers: allCheckers.map(({ name }) => name),
    left: allCheckers.length - from,
    traces: tracesOf(history),
  });
  for (const checker of allCheckers.slice(from)) {
    const verdict = withHints(strongestFirst(runChecker(checker, history, { budget })), history, flags);
    send({
      news: 'judged',
      verdict: withFileNumbering(verdict, history),
      finding: findingOf(verdict, history),
    });
  }
}

/** Converts a verdict's event references to the numbers used in the file. */
function withFileNumbering(verdict: Verdict, history: History): Verdict {
  const anomalies = verdict.anomalies.map((anomaly) => renumbered(anomaly, (i) => history.number(i)));
  return { ...verdict, anomalies };
}
