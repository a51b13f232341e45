import type { History } from '../../histories/history.ts';
import { FAIL, INVOKE, type Nanos, NEMESIS, OK } from '../../histories/op.ts';
import type { Checker, Verdict } from '../checker.ts';
import { type Deadline, livenessVerdict } from '../deadline.ts';
import { Findings } from '../findings.ts';
import { count, describeOp, formatTime, formatValue } from '../history/describe.ts';
import { faultsOf } from '../history/fault-spans.ts';
import { permanentlyKilled } from '../history/faulty-nodes.ts';
import { healingOf } from '../history/final-reads.ts';
import { groupBy } from '../history/operations.ts';
import { type Phrase, phrase } from '../history/phrase.ts';

export interface ProgressOptions extends Deadline {
  /** Whether the test was meant to inject faults. If so, a run without any is a blind spot. */
  readonly faultsExpected?: boolean;
}

/** Errors that are valid results for the given data. Any other error means that the system was unavailable. */
export const ANSWERS: ReadonlySet<string> = new Set([
  ...['mismatch', 'insufficient', 'empty', 'fenced', 'lease-over', 'not-held'],
  // An abort is a valid decision of atomic commitment.
  ...['aborted', 'vote-no'],
  // RFC 5905 requires this of a clock whose offset is too large to correct.
  'panic',
]);

/** Rejections due to contention. They count as results as long as some client succeeds. */
export const YIELDED: ReadonlySet<string> = new Set(['held']);

/** Number of attempts, all rejected due to contention, that counts as starvation. */
const MAX_YIELDS = 20;

/**
 * Checks liveness: once all faults have healed and the deadline has passed, every operation on a live node
 * must get a response. *no-progress*: an operation did not, or all operations of one function and key were
 * rejected due to contention. No algorithm can guarantee progress during faults (Fischer, Lynch and Paterson
 * 1985), so earlier operations are only measured.
 */
export function progress(options: ProgressOptions): Checker {
  return {
    name: 'progress',
    about: 'running nodes respond to every operation that begins long enough after the last fault',
    covers: [],
    check: (history) => checkProgress(history, options),
  };
}

/** An operation invoked on a live node after the last fault. */
interface Attempt {
  /** Index of its invocation. */
  readonly begin: number;
  readonly outcome: 'answered' | 'yielded' | 'unanswered';
}

function checkProgress(history: History, { within, tolerates, faultsExpected }: ProgressOptions): Verdict {
  const healing = healingOf(history);
  const healedAt = healing.time ?? 0;
  const attempts = healing.faulty ? [] : attemptsAfter(history, healing.index);
  const due = attempts.filter(({ begin }) => history.time[begin]! >= healedAt + within);
  const findings = new Findings(history);
  for (const { begin, outcome } of due)
    if (outcome === 'unanswered')
      findings.add(
        'no-progress',
        eventsOf(history, begin),
        () => unansweredText(history, begin, healedAt),
        history.key(begin),
      );
  for (const tries of groupBy(due, ({ begin }) =>
    JSON.stringify([history.fName(begin), history.key(begin)]),
  ).values())
    if (tries.length >= MAX_YIELDS && tries.every(({ outcome }) => outcome === 'yielded'))
      findings.add(
        'no-progress',
        [tries[0]!, tries.at(-1)!].flatMap(({ begin }) => eventsOf(history, begin)),
        () => starvation(history, tries, healedAt),
        history.key(tries[0]!.begin),
      );

  const faults = faultsOf(history).spans.length;
  const late = attempts.filter(({ outcome }) => outcome === 'unanswered').at(-1);
  const vacuous = [];
  if (healing.faulty) vacuous.push('faults were never healed, so recovery was not checked');
  else if (due.length === 0)
    vacuous.push(
      `recovery was not checked: no operation began after the last fault plus the recovery period of ${formatTime(within)} (--recovery, --settle)`,
    );
  if (faults === 0 && faultsExpected === true)
    vacuous.push('no fault was injected, so recovery was not checked');
  const counts = { due: due.length, faults };
  const verdict = findings.verdict('progress', {
    compared: { count: due.length, unit: 'operation' },
    counts,
    vacuous,
  });
  const took = late === undefined ? 0 : history.time[late.begin]! - healedAt;
  const notes = attempts.length === 0 ? [] : [recoveryNote(attempts, took, faults)];
  const details = { recoveryTime: late === undefined ? 0 : took };
  return livenessVerdict(history, 'progress', { within, tolerates }, { ...verdict, notes, details });
}

function attemptsAfter(history: History, healed: number): Attempt[] {
  const gone = permanentlyKilled(history);
  const out: Attempt[] = [];
  for (let begin = healed + 1; begin < history.length; begin++) {
    if (history.type[begin] !== INVOKE || history.process[begin] === NEMESIS) continue;
    if (nodesOf(history, begin).some((node) => gone.has(node))) continue;
    out.push({ begin, outcome: outcomeOf(history, begin) });
  }
  return out;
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
  const error = history.error(end) ?? '';
  if (history.type[end] === FAIL && ANSWERS.has(error)) return 'answered';
  return history.type[end] === FAIL && YIELDED.has(error) ? 'yielded' : 'unanswered';
}

function eventsOf(history: History, begin: number): number[] {
  const end = history.pair[begin]!;
  return [end < 0 ? begin : end];
}

function unansweredText(history: History, begin: number, healedAt: Nanos): Phrase {
  const end = history.pair[begin]!;
  const why =
    end < 0 ? 'got no response' : `did not succeed (error: ${history.error(end) ?? 'none recorded'})`;
  return phrase`${describeOp(history, begin)} ${why}, although its node was up and the last fault had ended
    ${formatTime(history.time[begin]! - healedAt)} before the operation began.`;
}

function starvation(history: History, tries: readonly Attempt[], healedAt: Nanos): Phrase {
  const { begin } = tries[0]!;
  const key = history.key(begin);
  const of = key === undefined ? '' : ` on key ${formatValue(key)}`;
  return phrase`All ${count(tries.length, `${history.fName(begin)} operation`)}${of} failed because of contention. The first was
    ${describeOp(history, begin)}, ${formatTime(history.time[begin]! - healedAt)} after the last fault ended.`;
}

function recoveryNote(attempts: readonly Attempt[], took: Nanos, faults: number): string {
  const before = faults === 0 ? '; no fault had come before' : '';
  const all = count(attempts.length, 'operation');
  const unanswered = attempts.filter(({ outcome }) => outcome === 'unanswered').length;
  if (unanswered === 0) return `${all} started after the last fault and got an answer${before}`;
  return `${unanswered} of ${all} got no answer although all faults had ended (the last started ${formatTime(took)} later)${before}`;
}
