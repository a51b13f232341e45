import type { History } from '../../histories/history.ts';
import { NEMESIS } from '../../histories/op.ts';
import type { Checker, Verdict } from '../checker.ts';

/** Events by which a world reports a thread that ran for seconds without a system call, and an unsupported system call. */
const SPIN = 'process/spin';
const REFUSED = 'process/refused';

/** Prefixes of the counts by which a world reports the same kind of limits without an event (`src/worlds/traced/kernel/run-state.ts`). */
const THREADS = 'threads: ';
const UNSUPPORTED = 'unsupported: ';

/**
 * Reports programs that may make a virtual-time run nondeterministic or unfaithful, as blind spots. Always
 * valid.
 */
export function repetition(): Checker {
  return {
    name: 'repetition',
    about: 'lists programs that may make a run in virtual time nondeterministic, or unlike a real machine',
    check: (history) =>
      blindSpots('repetition', [
        ...observed(history, SPIN).map(
          (program) =>
            `a replay may differ: ${program} ran for seconds without a system call, and was preempted at a point that is not reproducible`,
        ),
        ...observed(history, REFUSED).map(unsupportedSentence),
      ]),
  };
}

/** The blind spots that the counts of a run in virtual time report: threads that were not preempted, and unsupported features. */
export function tracingLimits(
  counts: Readonly<Record<string, number>>,
  switches: 'instructions' | undefined,
): Verdict[] {
  const named = (prefix: string) =>
    Object.keys(counts).flatMap((name) => (name.startsWith(prefix) ? [name.slice(prefix.length)] : []));
  const sentences = [
    ...named(THREADS).map((program) =>
      switches === 'instructions'
        ? `threads of ${program} were preempted only shortly after system calls, so a data race in a longer computation goes unnoticed; use a race detector`
        : `threads of ${program} were not preempted between system calls, so a data race there goes unnoticed; try --switches instructions, or a race detector`,
    ),
    ...named(UNSUPPORTED).map(unsupportedSentence),
  ];
  return sentences.length === 0 ? [] : [blindSpots('tracing', sentences)];
}

/** `use`: `semget, for which postgres asked`. */
function unsupportedSentence(use: string): string {
  const [, what = use, program = 'a program'] = /^(.*), for which (.*) asked$/s.exec(use) ?? [];
  return `${program} tried to use ${what}, which is not supported in virtual time; it may behave differently on a real machine`;
}

function blindSpots(checker: string, sentences: readonly string[]): Verdict {
  return { checker, valid: true, anomalies: [], counts: {}, vacuous: [...new Set(sentences)] };
}

function observed(history: History, f: string): string[] {
  const seen: string[] = [];
  for (let i = 0; i < history.length; i++)
    if (history.process[i] === NEMESIS && history.fName(i) === f) seen.push(String(history.value(i)));
  return seen;
}
