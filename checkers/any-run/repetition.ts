import type { History } from '../../histories/history.ts';
import { NEMESIS } from '../../histories/op.ts';
import { parseUnsupportedUse } from '../../histories/recorded-texts.ts';
import { blindSpot, listing } from '../blind-spot.ts';
import type { BlindSpot, Checker, Verdict } from '../checker.ts';
import { list } from '../history/describe.ts';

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
        ...observed(history, SPIN).map((program) =>
          blindSpot(
            'nondeterminism',
            `a replay may differ: ${program} ran for seconds without a system call, and was preempted at a point that is not reproducible`,
          ),
        ),
        ...observed(history, REFUSED).map(unsupportedFeature),
      ]),
  };
}

/**
 * Reads the counts of a virtual-time run. Reports unsupported features as blind spots, and threads that were
 * not preempted as a permanent limitation.
 */
export function tracingLimits(
  counts: Readonly<Record<string, number>>,
  switches: 'instructions' | undefined,
): Verdict[] {
  const named = (prefix: string) =>
    Object.keys(counts).flatMap((name) => (name.startsWith(prefix) ? [name.slice(prefix.length)] : []));
  const [threaded, spots] = [named(THREADS), named(UNSUPPORTED).map(unsupportedFeature)];
  if (threaded.length === 0) return spots.length === 0 ? [] : [blindSpots('tracing', spots)];
  const where = switches === 'instructions' ? 'near' : 'at';
  const limits = [
    `threads of ${list(threaded)} switched only ${where} system calls, so data races may be missed`,
  ];
  return [{ ...blindSpots('tracing', spots), limits }];
}

/** Creates the blind spot for a description such as `semget, for which postgres asked`. */
function unsupportedFeature(use: string): BlindSpot {
  const { feature: what, program = 'a program' } = parseUnsupportedUse(use);
  return blindSpot(
    `unsupported-feature:${what}`,
    `${program} tried to use ${what}, which is not supported in virtual time; it may behave differently on a real machine`,
  );
}

function blindSpots(checker: string, spots: readonly BlindSpot[]): Verdict {
  return { checker, valid: true, anomalies: [], counts: {}, ...listing(spots) };
}

function observed(history: History, f: string): string[] {
  const seen: string[] = [];
  for (let i = 0; i < history.length; i++)
    if (history.process[i] === NEMESIS && history.fName(i) === f) seen.push(String(history.value(i)));
  return seen;
}
