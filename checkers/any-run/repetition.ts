import type { History } from '../../histories/history.ts';
import { NEMESIS } from '../../histories/op.ts';
import { parseUnsupportedUse } from '../../histories/recorded-texts.ts';
import { blindSpot, blindSpotsIn, blindSpotVerdictFields } from '../blind-spot.ts';
import type { BlindSpot, Checker, Verdict } from '../checker.ts';
import { list } from '../history/describe.ts';
import { requireNoOptions } from '../known-options.ts';

/** Event names for a thread that ran for seconds without a system call (`SPIN`), and for an unsupported system call. */
const SPIN = 'process/spin';
const REFUSED = 'process/refused';

/**
 * Prefixes of the world's counters for multithreaded programs, busy-waiting programs and unsupported features
 * (`src/worlds/traced/kernel/run-state.ts`).
 */
const THREADS = 'threads: ';
const BUSY = 'busy: ';
/** Prefix of the counter for a program whose crash handler Momus has ended. */
const HUNG_HANDLER = 'hung handler: ';
const UNSUPPORTED = 'unsupported: ';

/** The call with which libuv and others probe for io_uring. They need a fallback anyway, because many sandboxes block it. */
const IO_URING = 'io_uring_setup';

/**
 * Reports programs that may make a virtual-time run nondeterministic or unrealistic, as blind spots. Always
 * valid.
 */
export function repetition(options?: never): Checker {
  requireNoOptions('repetition', options);
  return {
    name: 'repetition',
    about: 'lists programs that may make a run in virtual time nondeterministic, or unlike a real machine',
    check: (history) =>
      passWithBlindSpots('repetition', [
        ...eventValues(history, SPIN).map((program) =>
          blindSpot(
            'nondeterminism',
            `a replay may differ: ${program} ran for seconds without a system call, and was preempted at a point that is not reproducible (raise MOMUS_PREEMPT_AFTER if the computation ends by itself)`,
          ),
        ),
        ...eventValues(history, REFUSED).map(unsupportedFeature),
      ]),
  };
}

/** Returns the texts of the blind spots that explain why a run may not replay. */
export function nondeterminismIn(verdicts: readonly Verdict[]): string[] {
  return verdicts
    .flatMap(blindSpotsIn)
    .flatMap(({ name, text }) => (name === 'nondeterminism' ? [text] : []));
}

/**
 * Derives verdicts from the counters of a virtual-time run. Unsupported features are blind spots. For multithreaded
 * programs, the verdict notes the limitation that threads switch only at or near system calls. A busy loop and a probe
 * for io_uring are notes too.
 */
export function tracingLimits(
  counts: Readonly<Record<string, number>>,
  switches: 'instructions' | undefined,
): Verdict[] {
  const withPrefix = (prefix: string) =>
    Object.keys(counts).flatMap((name) => (name.startsWith(prefix) ? [name.slice(prefix.length)] : []));
  const [threaded, uses] = [withPrefix(THREADS), withPrefix(UNSUPPORTED)];
  const isProbe = (use: string) => parseUnsupportedUse(use).feature === IO_URING;
  const probers = uses.filter(isProbe).map((use) => parseUnsupportedUse(use).program ?? 'a program');
  const spots = uses.filter((use) => !isProbe(use)).map(unsupportedFeature);
  const where = switches === 'instructions' ? 'near' : 'at';
  const limits: string[] = [];
  if (threaded.length > 0)
    limits.push(
      `threads of ${list(threaded)} switched only ${where} system calls, so data races may be missed`,
    );
  for (const program of withPrefix(BUSY))
    limits.push(`${program} waited in a busy loop, which wastes CPU time; the loop was fast-forwarded`);
  if (probers.length > 0)
    limits.push(`${list(probers)} ran without io_uring, which is not available in virtual time`);
  const notes = withPrefix(HUNG_HANDLER).map(
    (program) => `the crash handler of ${program} hung or recursed, so Momus ended the process`,
  );
  if (limits.length + spots.length + notes.length === 0) return [];
  return [
    {
      ...passWithBlindSpots('tracing', spots),
      ...(limits.length > 0 && { limits }),
      ...(notes.length > 0 && { notes }),
    },
  ];
}

/** Creates the blind spot for a description such as `msgget, for which postgres asked`. */
function unsupportedFeature(use: string): BlindSpot {
  const { feature: what, program = 'a program' } = parseUnsupportedUse(use);
  return blindSpot(
    `unsupported-feature:${what}`,
    `${program} tried to use ${what}, which is not supported in virtual time; it may behave differently on a real machine`,
  );
}

function passWithBlindSpots(checker: string, spots: readonly BlindSpot[]): Verdict {
  return { checker, valid: true, anomalies: [], counts: {}, ...blindSpotVerdictFields(spots) };
}

/** Returns the values of the world's events named `f`. */
function eventValues(history: History, f: string): string[] {
  const values: string[] = [];
  for (let i = 0; i < history.length; i++)
    if (history.process[i] === NEMESIS && history.fName(i) === f) values.push(String(history.value(i)));
  return values;
}
