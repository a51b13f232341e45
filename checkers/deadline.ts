import type { History } from '../histories/history.ts';
import type { Nanos } from '../histories/op.ts';
import { blindSpotsIn, listing } from './blind-spot.ts';
import type { Checker, CheckOptions, Verdict } from './checker.ts';
import { propertyOf } from './glossary/anomalies.ts';
import { count, formatTime, list } from './history/describe.ts';
import { goneForGood } from './history/faulty-nodes.ts';

/** By when something good must have happened. */
export interface Deadline {
  /** So long after the last fault, and the last change of what it is about, were over. */
  readonly within: Nanos;
  /** Nothing is demanded once more nodes than these have crashed for good; default: any number may. */
  readonly tolerates?: number | undefined;
}

/** The deadline where no bound is known: a final read counts however soon after the last change it came. */
export const AT_ONCE: Deadline = { within: 0 };

/** The reason why nothing can be decided where all decisive reads came before the deadline; empty where none did. */
export function tooEarly(early: number, { within }: Deadline, what: string): string[] {
  if (early === 0) return [];
  return [
    `${count(early, what)} came sooner than the ${formatTime(within)} that the system has from the end of all changes and ` +
      'faults on, and prove nothing about what was still to come (--settle)',
  ];
}

/**
 * A checker of both safety and liveness as two, each with a verdict of its own (Alpern and Schneider 1985): whether nothing
 * bad has happened, and whether the good has happened in time. The second is named after the promised property.
 */
export function apart(checker: Checker, property: string, deadline: Deadline): readonly [Checker, Checker] {
  const known = new WeakMap<History, Verdict>();
  const judged = (history: History, options: CheckOptions): Verdict => {
    const verdict = known.get(history) ?? checker.check(history, options);
    known.set(history, verdict);
    return verdict;
  };
  const safety: Checker = {
    name: checker.name === property ? `${property} (safety)` : checker.name,
    about: checker.about,
    looksAt: checker.looksAt,
    covers: checker.covers,
    check(history, options) {
      return { ...half(judged(history, options), 'safety'), checker: safety.name };
    },
    ...(checker.online === undefined ? {} : { online: () => checker.online!() }),
  };
  const liveness: Checker = {
    name: property,
    about: `${property} within ${formatTime(deadline.within)}`,
    looksAt: checker.looksAt,
    covers: checker.covers,
    check(history, options) {
      const { valid, anomalies, counts, vacuous, names, reason } = half(judged(history, options), 'liveness');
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

/** The verdict on a promise to do something in time. */
export function livenessVerdict(
  history: History,
  property: string,
  { within, tolerates }: Deadline,
  found: Omit<Verdict, 'checker'>,
): Verdict {
  const shared = { checker: property, property: 'liveness' as const };
  if (!isDemanded(history, tolerates))
    return {
      ...shared,
      valid: true,
      anomalies: [],
      counts: {},
      vacuous: [],
      notes: [fallenAway(history, tolerates!)],
    };
  const { notes = [], details } = found;
  const bound = within === 0 ? [] : [`expected within ${formatTime(within)} of the last fault and change`];
  return { ...found, ...shared, notes: [...bound, ...notes], details: { ...details, within } };
}

/** Whether no more nodes have crashed for good than the promise tolerates. */
export function isDemanded(history: History, tolerates: number | undefined): boolean {
  return tolerates === undefined || goneForGood(history).size <= tolerates;
}

function fallenAway(history: History, tolerates: number): string {
  const gone = list([...goneForGood(history)].sort());
  const nodes = tolerates === 0 ? 'a node has' : `${tolerates + 1} nodes have`;
  return `not guaranteed where ${nodes} crashed for good, as ${gone} had`;
}

/** The part of a verdict about one of the two properties. */
function half(verdict: Verdict, property: 'safety' | 'liveness'): Verdict {
  const anomalies = verdict.anomalies.filter(({ kind }) => propertyOf(kind) === property);
  const counts = Object.fromEntries(
    Object.entries(verdict.counts).filter(([kind]) => propertyOf(kind) === property),
  );
  const valid = verdict.valid === 'unknown' ? 'unknown' : anomalies.length === 0;
  // Both halves have the same blind spots, so one name must accept them in both.
  return { ...verdict, valid, anomalies, counts, ...listing(blindSpotsIn(verdict)) };
}
