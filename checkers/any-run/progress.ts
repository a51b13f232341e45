import { isCausedByClientProgram } from '../../histories/client-program-errors.ts';
import type { History } from '../../histories/history.ts';
import { INVOKE, type Nanos, NEMESIS, OK } from '../../histories/op.ts';
import { rejectionOf } from '../../histories/rejections.ts';
import type { Checker, Verdict } from '../checker.ts';
import { type Deadline, livenessVerdict } from '../deadline.ts';
import { Findings } from '../findings.ts';
import { count, describeOp, formatTime, formatValue } from '../history/describe.ts';
import { faultsOf } from '../history/fault-spans.ts';
import { permanentlyKilled } from '../history/faulty-nodes.ts';
import { healingOf } from '../history/final-reads.ts';
import { groupBy } from '../history/operations.ts';
import { type Phrase, phrase } from '../history/phrase.ts';
import { OutageExcuses } from './outage-excuses.ts';

export interface ProgressOptions extends Deadline {
  /** Whether the test was meant to inject faults. If so, a run without faults gets a warning that its pass proves little. */
  readonly faultsExpected?: boolean;
  /** Whether the run ends with a recovery check. Failures that a clock jump or a disk error may explain are then left to that check. */
  readonly hasRecoveryCheck?: boolean;
}

/** The error code of an update that the system rejects because it has reached its capacity. */
export const FULL = 'full';

/** Whether an error reads like `FULL`. */
export function mayMeanFull(error: string): boolean {
  return /\b(full|capacity|quota|oom|no ?(room|space)|(space|limit) exceeded|out of memory)\b/i.test(
    error.replaceAll(/[_-]/g, ' '),
  );
}

/** The minimum number of attempts, all rejected due to contention, that counts as starvation. */
const STARVATION_THRESHOLD = 20;

/**
 * Checks liveness: once all faults have healed and the recovery period (`within`) has passed, every operation on a
 * live node must get a response. Reports *no-progress* if an operation gets none, or if all operations with the same
 * function and key are rejected due to contention.
 *
 * Earlier operations only serve to measure the recovery time, since no algorithm can guarantee progress during faults
 * (Fischer, Lynch and Paterson 1985).
 */
export function progress(options: ProgressOptions): Checker {
  return {
    name: 'progress',
    about: 'running nodes respond to every operation that begins long enough after the last fault',
    covers: [],
    check: (history) => checkProgress(history, options),
  };
}

const EXCUSES = { 'disk-errors': 'a disk error', 'late-timers': 'a clock jump', capacity: 'a full store' };

/** Why operations may have failed after the bound. The verdict has it in `details.excuse`. */
export type ProgressExcuse = keyof typeof EXCUSES;

/** An operation invoked on a live node after the last fault. */
interface Attempt {
  /** The index of the invocation event in the history. */
  readonly begin: number;
  /** `yielded` means rejected due to contention. */
  readonly outcome: 'answered' | 'yielded' | 'unanswered';
}

function checkProgress(
  history: History,
  { within, tolerates, faultsExpected, hasRecoveryCheck }: ProgressOptions,
): Verdict {
  const healing = healingOf(history);
  const healedAt = healing.time ?? 0;
  // `faulty` means that a fault was injected after the last heal.
  const attempts = healing.faulty ? [] : attemptsAfter(history, healing.index);
  const late = attempts.filter(({ begin }) => history.time[begin]! >= healedAt + within);
  const excuses = hasRecoveryCheck ? new OutageExcuses().read(history) : undefined;
  const grace = excuses?.hadDiskErrors ? Number.POSITIVE_INFINITY : (excuses?.clockSkew ?? 0);
  const isFull = ({ begin }: Attempt) =>
    hasRecoveryCheck && history.pair[begin]! >= 0 && history.error(history.pair[begin]!) === FULL;
  const isExcused = (attempt: Attempt) =>
    attempt.outcome === 'unanswered' &&
    (history.time[attempt.begin]! < healedAt + within + grace || isFull(attempt));
  const [excused, dueAttempts] = [late.filter(isExcused), late.filter((attempt) => !isExcused(attempt))];
  let excuse: ProgressExcuse | undefined;
  if (excused.length > 0)
    excuse = excused.every(isFull) ? 'capacity' : excuses!.hadDiskErrors ? 'disk-errors' : 'late-timers';
  const findings = new Findings(history);
  for (const { begin, outcome } of dueAttempts)
    if (outcome === 'unanswered')
      findings.add(
        'no-progress',
        evidenceEvents(history, begin),
        () => unansweredText(history, begin, healedAt),
        history.key(begin),
      );
  for (const group of groupBy(dueAttempts, ({ begin }) =>
    JSON.stringify([history.fName(begin), history.key(begin)]),
  ).values())
    if (group.length >= STARVATION_THRESHOLD && group.every(({ outcome }) => outcome === 'yielded'))
      findings.add(
        'no-progress',
        [group[0]!, group.at(-1)!].flatMap(({ begin }) => evidenceEvents(history, begin)),
        () => starvationText(history, group, healedAt),
        history.key(group[0]!.begin),
      );

  const faultCount = faultsOf(history).spans.length;
  const lastUnanswered = attempts.filter(({ outcome }) => outcome === 'unanswered').at(-1);
  // Reasons why a pass would prove nothing.
  const vacuous = [];
  if (healing.faulty) vacuous.push('faults were never healed, so recovery was not checked');
  else if (excuse !== undefined)
    vacuous.push(
      `the bound of ${formatTime(within)} was not checked: operations failed after it, but ${EXCUSES[excuse]} may explain that`,
    );
  else if (dueAttempts.length === 0)
    vacuous.push(
      `recovery was not checked: after the last fault, the system gets a recovery period of ${formatTime(within)} (--recovery, --settle), and no operation began after that`,
    );
  if (faultCount === 0 && faultsExpected === true)
    vacuous.push('no fault was injected, so recovery was not checked');
  const counts = { due: dueAttempts.length, faults: faultCount };
  const verdict = findings.verdict('progress', {
    compared: { count: dueAttempts.length, unit: 'operation' },
    counts,
    vacuous,
  });
  const recoveryTime = lastUnanswered === undefined ? 0 : history.time[lastUnanswered.begin]! - healedAt;
  const notes = attempts.length === 0 ? [] : [recoveryNote(attempts, recoveryTime, faultCount)];
  const details = { recoveryTime, ...(excuse && { excuse, isUndecided: true }) };
  return livenessVerdict(history, 'progress', { within, tolerates }, { ...verdict, notes, details });
}

function attemptsAfter(history: History, healIndex: number): Attempt[] {
  const killedNodes = permanentlyKilled(history);
  const attempts: Attempt[] = [];
  for (let begin = healIndex + 1; begin < history.length; begin++) {
    if (history.type[begin] !== INVOKE || history.process[begin] === NEMESIS) continue;
    if (nodesOf(history, begin).some((node) => killedNodes.has(node))) continue;
    const end = history.pair[begin]!;
    if (end >= 0 && isCausedByClientProgram(history.error(end))) continue;
    attempts.push({ begin, outcome: outcomeOf(history, begin) });
  }
  return attempts;
}

/** The node that received the request and the node that responded, which differ if the client switched nodes. */
function nodesOf(history: History, begin: number): string[] {
  const end = history.pair[begin]!;
  return [history.node(begin), end < 0 ? undefined : history.node(end)].filter((node) => node !== undefined);
}

function outcomeOf(history: History, begin: number): Attempt['outcome'] {
  const end = history.pair[begin]!;
  if (end < 0) return 'unanswered';
  if (history.type[end] === OK) return 'answered';
  const rejection = rejectionOf(history.op(end));
  if (rejection === undefined) return 'unanswered';
  return rejection === 'contention' ? 'yielded' : 'answered';
}

/** The event to cite for an operation: its completion (`history.pair`), or its invocation if it never completed. */
function evidenceEvents(history: History, begin: number): number[] {
  const end = history.pair[begin]!;
  return [end < 0 ? begin : end];
}

function unansweredText(history: History, begin: number, healedAt: Nanos): Phrase {
  const end = history.pair[begin]!;
  const failureText =
    end < 0 ? 'got no response' : `did not succeed (error: ${history.error(end) ?? 'none recorded'})`;
  return phrase`${describeOp(history, begin)} ${failureText}, although its node was up and the last fault had ended
    ${formatTime(history.time[begin]! - healedAt)} before the operation began.`;
}

function starvationText(history: History, group: readonly Attempt[], healedAt: Nanos): Phrase {
  const { begin } = group[0]!;
  const key = history.key(begin);
  const keyText = key === undefined ? '' : ` on key ${formatValue(key)}`;
  return phrase`All ${count(group.length, `${history.fName(begin)} operation`)}${keyText} failed because of contention. The first was
    ${describeOp(history, begin)}, ${formatTime(history.time[begin]! - healedAt)} after the last fault ended.`;
}

function recoveryNote(attempts: readonly Attempt[], recoveryTime: Nanos, faultCount: number): string {
  const noFaultSuffix = faultCount === 0 ? '; no fault had come before' : '';
  const totalText = count(attempts.length, 'operation');
  const unansweredCount = attempts.filter(({ outcome }) => outcome === 'unanswered').length;
  if (unansweredCount === 0)
    return `${totalText} started after the last fault and got an answer${noFaultSuffix}`;
  return `${unansweredCount} of ${totalText} got no answer although all faults had ended (the latest such operation began ${formatTime(recoveryTime)} after the faults ended)${noFaultSuffix}`;
}
