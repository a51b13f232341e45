// The rules that give a campaign its exit code.
import type { BlindSpot } from '../../../checkers/checker.ts';
import { groupOf } from '../../../checkers/glossary/blind-spots.ts';
import {
  intolerable,
  type SharedBlindSpot,
  type Strictness,
  unverified,
} from '../../core/spec/blind-spots.ts';
import type { Campaign } from '../../core/spec/campaign/campaign.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import { EXIT } from '../../findings/exit-codes.ts';
import type { Finding } from '../../findings/finding.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import type { CampaignState } from '../../search/campaign/campaign-state.ts';
import type { TestCounts } from '../../search/campaign/tally.ts';
import { isCertain, isFailing } from './finding-list.ts';

/** A drawn test must lack something in this many runs before that counts, since one draw may leave little room for its operations. */
const MIN_DRAWS = 3;

/** Whether a test's results match the campaign's expectation. */
export function asExpected(
  spec: Pick<TestSpec, 'bugs'> & Strictness,
  counts: TestCounts,
  { expect }: Pick<Campaign, 'expect'>,
): boolean {
  if (expect === 'bugs-found' && spec.bugs.length > 0) return counts.invalid > 0;
  if (intolerable(counts.blindSpots.uncovered, spec).length > 0) return false;
  return counts.runs > 0 && !hasFailure(counts);
}

/** Whether a run, a failover probe or the replay of an earlier failure has not passed. */
export function hasFailure({ runs, valid, failedProbes, recurrences }: TestCounts): boolean {
  return valid < runs || failedProbes + recurrences > 0;
}

/**
 * Returns the exit code of the worst result, in the order: invalid, crash, usage error, unknown, valid. A campaign with
 * seeded bugs passes only if it finds them all.
 */
export function exitCodeOf(state: CampaignState): number {
  const { record, tally } = state;
  if (record.expect === 'bugs-found')
    return [...tally.specs].every(([id, spec]) => asExpected(spec, tally.tests.get(id)!, record))
      ? EXIT.valid
      : EXIT.invalid;
  const failing = failingFindings(state);
  if (failing.some(isCertain)) return EXIT.invalid;
  const crashes = failing.filter(({ valid }) => valid === 'crashed');
  if (crashes.length > 0) return crashes.every(({ fastest }) => fastest.mistake) ? EXIT.usage : EXIT.crash;
  return failing.length > 0 || whyUnverified(state) !== undefined ? EXIT.unknown : EXIT.valid;
}

/** The findings that make the campaign fail. */
export function failingFindings({ record, facts, tally }: CampaignState): Finding[] {
  return tally.findings.all.filter(
    (finding) =>
      finding.valid === 'crashed' ||
      ((!facts.updatesKnown || finding.fastest.isUnconfirmed) &&
        isFailing(finding, record.known !== undefined)),
  );
}

/** Why a campaign cannot pass even without a finding, as a clause. Undefined if it can. */
export function whyUnverified(state: CampaignState): string | undefined {
  const { record, tally } = state;
  if (tally.total.runs === 0) return 'no run finished';
  // A general campaign may only sample its tests, but a known crash during the boot leaves all of them untested.
  if (record.isGeneral && hasTestedNothing(state)) return 'no run tested anything';
  const untested = record.isGeneral ? 0 : [...tally.tests.values()].filter(({ runs }) => runs === 0).length;
  if (untested > 0) return `${grouped(untested)} of ${counted(tally.tests.size, 'test')} never ran`;
  const { size } = uncoveredTests(state);
  const mode = tally.specs.values().some(({ strict }) => strict) ? ' in strict mode' : '';
  if (size > 0) return `${counted(size, 'test')} ${size === 1 ? 'has' : 'have'} blind spots${mode}`;
  if (hasUndecidedTest(state)) return 'all runs of a test were unknown';
  // The tests of a general campaign share one system, and each may have had only a few runs.
  const tests = [...tally.tests.values()];
  if (record.isGeneral ? tests.every(isUnread) && tally.total.invalid > 0 : tests.some(isUnread))
    return `no run${record.isGeneral ? '' : ' of a test'} reached its final reads, so lost data may have gone unnoticed`;
  return undefined;
}

/** Whether no run of a test could show lost data. A known crash must not make such a test pass. */
function isUnread({ runs, unknown, withoutFinalReads }: TestCounts): boolean {
  return unknown + withoutFinalReads === runs;
}

/** The blind spots which show that a test did not verify what it declared. The faults of a drawn test are Momus's choice. */
export function unverifiedIn({ record: { isGeneral }, tally }: CampaignState): SharedBlindSpot<RunSummary>[] {
  const tested = [...tally.specs].flatMap(([id, spec]) => {
    const { runs, blindSpots } = tally.tests.get(id)!;
    const spots = unverified(blindSpots.lasting, spec);
    return runs === 0 ? [] : [spots.filter((spot) => !isGeneral || groupOf(spot) !== 'no-fault')];
  });
  const isEverywhere = ({ name }: BlindSpot) =>
    tested.every((spots) => spots.some((spot) => spot.name === name));
  return tested.flat().filter((spot) => !isGeneral || spot.runs >= MIN_DRAWS || isEverywhere(spot));
}

/** Whether all runs of some test were `unknown`. No known finding excuses that. */
export function hasUndecidedTest({ record, tally }: CampaignState): boolean {
  const least = record.isGeneral ? MIN_DRAWS : 1;
  return tally.tests.values().some(({ runs, unknown }) => runs === unknown && runs >= least);
}

/** Whether no run of servers has both performed operations and reached a verdict. */
export function hasTestedNothing({ tally: { total } }: CampaignState): boolean {
  return total.valid === 0 && (total.invalid === 0 || total.operations === 0);
}

/** The IDs of the tests that are `unknown` because no run covered a goal, gap, guarantee or capability. */
export function uncoveredTests(state: CampaignState): Set<string> {
  const { facts, tally } = state;
  const ids = new Set(unverifiedIn(state).map(({ first }) => first.testId));
  for (const [id, spec] of tally.specs)
    if (
      intolerable(tally.tests.get(id)!.blindSpots.uncovered, spec).length > 0 ||
      tally.coverage.failsStrictMode(spec, facts.isOpenEnded === true)
    )
      ids.add(id);
  return ids;
}

/** Whether the campaign is running, or was stopped by something other than its own rules. */
export function isUnfinished({ ending }: Pick<CampaignState, 'ending'>): boolean {
  return ending === undefined || ending === 'interrupted' || ending === 'store';
}
