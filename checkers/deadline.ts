import type { History } from '../histories/history.ts';
import type { Nanos } from '../histories/op.ts';
import { blindSpotsIn, blindSpotVerdictFields } from './blind-spot.ts';
import type { Checker, CheckOptions, Verdict } from './checker.ts';
import { propertyOf } from './glossary/anomalies.ts';
import { count, formatTime, list } from './history/describe.ts';
import { permanentlyKilled } from './history/faulty-nodes.ts';

/** Time limit for a liveness property. */
export interface Deadline {
  /** Time allowed after the last fault and the last update have ended. */
  readonly within: Nanos;
  /** The property is not required if more nodes than this have crashed permanently. Default: no limit. */
  readonly tolerates?: number | undefined;
}

/** A deadline of zero, for systems with no known bound: any read after the last update counts as final. */
export const ZERO_DEADLINE: Deadline = { within: 0 };

/** Returns a blind spot for `early` reads that came before the deadline, or nothing if there are none. */
export function earlyReadBlindSpots(early: number, { within }: Deadline, what: string): string[] {
  if (early === 0) return [];
  return [
    `${count(early, what)} came too early to be checked: the system gets ${formatTime(within)} to settle after the last update ` +
      'and the last fault (--settle)',
  ];
}

/**
 * Splits a checker into a safety checker and a liveness checker (Alpern and Schneider 1985), which share one
 * run of the original. The liveness checker is named `property`.
 */
export function splitChecker(
  checker: Checker,
  property: string,
  deadline: Deadline,
): readonly [Checker, Checker] {
  const cache = new WeakMap<History, Verdict>();
  const cachedVerdict = (history: History, options: CheckOptions): Verdict => {
    const verdict = cache.get(history) ?? checker.check(history, options);
    cache.set(history, verdict);
    return verdict;
  };
  const safety: Checker = {
    name: checker.name === property ? `${property} (safety)` : checker.name,
    about: checker.about,
    looksAt: checker.looksAt,
    covers: checker.covers,
    check(history, options) {
      return { ...half(cachedVerdict(history, options), 'safety'), checker: safety.name };
    },
    ...(checker.online === undefined ? {} : { online: () => checker.online!() }),
  };
  const liveness: Checker = {
    name: property,
    about: `${property} within ${formatTime(deadline.within)}`,
    looksAt: checker.looksAt,
    covers: checker.covers,
    check(history, options) {
      const { valid, anomalies, counts, vacuous, names, reason } = half(
        cachedVerdict(history, options),
        'liveness',
      );
      return livenessVerdict(history, property, deadline, {
        valid,
        anomalies,
        counts,
        vacuous,
        names,
        reason,
      });
    },
  };
  return [safety, liveness];
}

/** Builds the verdict on a liveness property. It passes if more nodes crashed than the deadline tolerates. */
export function livenessVerdict(
  history: History,
  property: string,
  { within, tolerates }: Deadline,
  found: Omit<Verdict, 'checker'>,
): Verdict {
  const shared = { checker: property, property: 'liveness' as const };
  if (!isPropertyRequired(history, tolerates))
    return {
      ...shared,
      valid: true,
      anomalies: [],
      counts: {},
      vacuous: [],
      notes: [exemptionNote(history, tolerates!)],
    };
  const { notes = [], details } = found;
  const bound = within === 0 ? [] : [`expected within ${formatTime(within)} of the last fault and change`];
  return { ...found, ...shared, notes: [...bound, ...notes], details: { ...details, within } };
}

/** Whether the property is required: at most `tolerates` nodes have crashed permanently. */
export function isPropertyRequired(history: History, tolerates: number | undefined): boolean {
  return tolerates === undefined || permanentlyKilled(history).size <= tolerates;
}

function exemptionNote(history: History, tolerates: number): string {
  const gone = list([...permanentlyKilled(history)].sort());
  const nodes = tolerates === 0 ? 'a node has' : `${tolerates + 1} nodes have`;
  return `not guaranteed where ${nodes} crashed for good, as ${gone} had`;
}

/** Restricts a verdict to its safety or its liveness anomalies. */
function half(verdict: Verdict, property: 'safety' | 'liveness'): Verdict {
  const anomalies = verdict.anomalies.filter(({ kind }) => propertyOf(kind) === property);
  const counts = Object.fromEntries(
    Object.entries(verdict.counts).filter(([kind]) => propertyOf(kind) === property),
  );
  const valid = verdict.valid === 'unknown' ? 'unknown' : anomalies.length === 0;
  // Both halves have the same blind spots, so one name must accept them in both.
  return { ...verdict, valid, anomalies, counts, ...blindSpotVerdictFields(blindSpotsIn(verdict)) };
}
