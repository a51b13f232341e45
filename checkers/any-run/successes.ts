import type { History } from '../../histories/history.ts';
import { INVOKE, NEMESIS, OK } from '../../histories/op.ts';
import { blindSpot, blindSpotVerdictFields } from '../blind-spot.ts';
import type { Checker, Verdict } from '../checker.ts';
import type { BlindSpotName } from '../glossary/blind-spots.ts';
import { permanentlyKilledNode } from '../history/faulty-nodes.ts';
import { requireKnownOptions } from '../known-options.ts';
import { CommonErrors } from './common-errors.ts';
import { mostlyFailed } from './mostly-failed.ts';
import { hasData, valuesRead, writes } from './reads.ts';

/**
 * The fraction of operations that must succeed for a pass to be meaningful. In about 500 swarm runs, no
 * correct built-in system fell below 0.27 (a contended lock, and Byzantine generals).
 */
export const LEAST_SHARE = 0.15;

/**
 * The minimum fraction for real servers, which take seconds to recover. etcd fell to 0.11 on a busy machine.
 */
export const LEAST_SHARE_OF_SERVERS = 0.05;

/** The blind spot of a run whose faults let hardly any operation succeed. Another run of the test can make up for it. */
export const FEW_SUCCESSES = 'few-successes';

/**
 * Returns `unknown` if hardly any operation succeeded or no read ever saw a write, since a pass would prove nothing.
 * Reports a blind spot if the fraction of successes is between `least` and `LEAST_SHARE`, or if most operations
 * failed. Failures after a node was killed permanently are not counted.
 */
export function successes(options: SuccessesOptions = {}): Checker {
  requireKnownOptions('successes', options, { least: 0, lenient: 0, finalReads: 0 });
  const { least = LEAST_SHARE, lenient = false, finalReads } = options;
  return {
    name: 'successes',
    about: 'returns unknown if hardly any operation succeeded, since a pass would prove nothing',
    covers: [],
    check(history) {
      const verdict = checkSuccesses(history, least, retriesIn(history, finalReads?.(history) ?? []));
      if (!lenient || verdict.valid === true) return verdict;
      const { reason, code, ...rest } = verdict;
      const spot = blindSpot(code as BlindSpotName, reason!.replace(PROVES_NOTHING, ''));
      return { ...rest, valid: true, ...blindSpotVerdictFields([spot]) };
    },
  };
}

/** Options of `successes`. */
export interface SuccessesOptions {
  /**
   * The fraction of operations that must succeed, from 0 to 1. At least one must succeed, but 0 also accepts
   * a run without operations.
   */
  readonly least?: number;
  /** If true, reports a blind spot instead of returning `unknown`. */
  readonly lenient?: boolean;
  /** Returns the indexes of the final reads. Their failures before a successful retry are not counted. */
  readonly finalReads?: (history: History) => readonly number[];
}

const PROVES_NOTHING = ', so this run proves nothing';

/** Returns the reads that precede a successful read with the same function and key. */
function retriesIn(history: History, reads: readonly number[]): Set<number> {
  const [retried, succeeded] = [new Set<number>(), new Set<string>()];
  for (const read of reads.toReversed()) {
    const request = `${history.fName(read)} ${history.key(read)}`;
    if (history.type[history.pair[read]!] === OK) succeeded.add(request);
    else if (succeeded.has(request)) retried.add(read);
  }
  return retried;
}

function checkSuccesses(history: History, least: number, retried: ReadonlySet<number>): Verdict {
  const errors = new CommonErrors();
  let ok = 0;
  let failed = 0;
  /** Failures after a node was killed permanently, and final reads that waited for recovery. */
  let excusedFailures = 0;
  let hasLostNode = false;
  for (let i = 0; i < history.length; i++) {
    hasLostNode ||= permanentlyKilledNode(history, i) !== undefined;
    if (history.type[i] !== INVOKE || history.process[i] === NEMESIS) continue;
    const end = history.pair[i]!;
    if (end >= 0 && history.type[end] === OK) {
      ok++;
      continue;
    }
    failed++;
    if (hasLostNode || retried.has(i)) excusedFailures++;
    errors.add(history, i);
  }
  const operations = ok + failed;
  const verdict = { checker: 'successes', anomalies: [], counts: { operations, ok }, vacuous: [] };
  if (operations === 0)
    return least === 0
      ? { ...verdict, valid: true }
      : { ...verdict, valid: 'unknown', code: 'no-operations', reason: 'no client performed an operation' };
  const howMany =
    ok === 0 ? `none of ${operations} operations ever` : `only ${ok} of ${operations} operations`;
  if (ok === 0 || ok < least * (operations - excusedFailures))
    return {
      ...verdict,
      valid: 'unknown',
      code: 'failed-operations',
      reason: `${howMany} succeeded${PROVES_NOTHING}; ${errors.describe()}`,
    };
  const emptyReadsReason = least === 0 ? undefined : whyReadsAreEmpty(history);
  if (emptyReadsReason !== undefined)
    return { ...verdict, valid: 'unknown', code: 'empty-reads', reason: emptyReadsReason };
  const isFew = ok < LEAST_SHARE * (operations - excusedFailures);
  const spots = isFew
    ? [
        blindSpot(
          'failed-operations',
          `${howMany} succeeded; most often the error was "${errors.sorted[0]![0]}"`,
        ),
      ]
    : mostlyFailed(history, true);
  return { ...verdict, valid: true, ...blindSpotVerdictFields(spots), possibleGaps: [FEW_SUCCESSES] };
}

/** Minimum number of successful reads, and of writes, from which a run in which no read saw a write is suspicious. */
const MIN_SAMPLE = 20;

/**
 * Returns the reason for `unknown` if no read saw any write. A system that loses all data could otherwise
 * pass the check of a weak consistency model.
 */
function whyReadsAreEmpty(history: History): string | undefined {
  let written = 0;
  let read = 0;
  for (let i = 0; i < history.length; i++) {
    const begin = history.pair[i]!;
    if (history.type[i] !== OK || history.process[i] === NEMESIS || begin < 0) continue;
    const f = history.fName(i);
    if (writes({ f, argument: history.value(begin) })) written++;
    const values = valuesRead({ f, result: history.value(i) });
    if (values.some(hasData)) return undefined;
    read += values.length;
  }
  if (written < MIN_SAMPLE || read < MIN_SAMPLE) return undefined;
  return `none of ${read} reads ever saw a value, though ${written} writes were acknowledged${PROVES_NOTHING}`;
}
