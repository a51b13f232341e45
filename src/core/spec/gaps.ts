// A gap is a blind spot that says only that something did not happen in a run. Another run of the test can close it.

import { blindSpotsIn } from '../../../checkers/blind-spot.ts';
import type { BlindSpot, Verdict } from '../../../checkers/checker.ts';

/** For each name of a blind spot, whether a run has closed that gap (true) or has it (false). */
export type Gaps = Readonly<Record<string, boolean>>;

export function gapsOf(verdicts: readonly Verdict[]): Gaps {
  const gaps = new Map<string, boolean>();
  for (const { checker, valid, compared, possibleGaps = [] } of verdicts) {
    for (const name of possibleGaps) gaps.set(name, true);
    if (valid === true && compared !== undefined) gaps.set(`vacuous-check:${checker}`, true);
  }
  for (const verdict of verdicts)
    for (const spot of [...blindSpotsIn(verdict), ...(verdict.accepted ?? [])])
      if (maySignalViolation(spot, verdict)) gaps.delete(spot.name);
      else if (gaps.has(spot.name)) gaps.set(spot.name, false);
  return Object.fromEntries(gaps);
}

/** The closed gaps that concern faults, and so do not depend on the workload. */
export function closedFaultGaps(gaps: Gaps = {}): Gaps {
  return Object.fromEntries(
    Object.entries(gaps).filter(
      ([name, isClosed]) => isClosed && /^(idle-nemesis:|ineffective-fault:|few-successes$)/.test(name),
    ),
  );
}

/** For the checkers that report missing or differing data as a blind spot: the count that is 0 if a run had no such data. */
const DATA_COUNTS: ReadonlyMap<string, string> = new Map([
  ['kafka', 'unseen'],
  ['pn-counter', 'adds'],
  ['set-full', 'reads'],
  ['total-queue', 'attempted'],
  ['watch', 'events'],
]);

/** Whether a blind spot may be the symptom of a violation in its own run. Other runs prove nothing about that. */
function maySignalViolation(
  { name }: BlindSpot,
  { checker, counts, compared, details = {} }: Verdict,
): boolean {
  if (name === 'unverified-writes') return details.unverified === undefined;
  if (name === 'empty-reads') return checker === 'successes';
  if (name !== `vacuous-check:${checker}`) return false;
  const { isUndecided, silentNodes, commands } = details;
  if (isUndecided || (Array.isArray(silentNodes) && silentNodes.length > 0)) return true;
  // The workload `compare` reports the differences that it has ignored.
  if (commands !== undefined) return compared?.count !== 0;
  const count = DATA_COUNTS.get(checker);
  return count !== undefined && counts[count] !== 0;
}
