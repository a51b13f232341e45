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
import type { RunSummary } from '../../search/campaign/chunk.ts';
import type { CampaignRun } from '../../search/campaign/run-campaign.ts';
import type { TestCounts } from '../../search/campaign/tally.ts';
import { EXIT } from '../exit-codes.ts';
import { isCertain, isFailing } from './finding-list.ts';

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

/** Whether a run or a failover probe of a test has not passed. */
export function hasFailure({ runs, valid, failedProbes }: TestCounts): boolean {
  return valid < runs || failedProbes > 0;
}

/**
 * Returns the exit code of the worst result, in the order: invalid, crash, usage error, unknown, valid. A campaign with
 * seeded bugs passes only if it finds them all.
 */
export function exitCodeOf(run: CampaignRun, isUpdated: boolean): number {
  const { campaign: planned, tests, tally, known: knownFindings } = run;
  if (planned.expect === 'bugs-found') {
    const isExpected = [...tests].every(([id, { resolved }]) =>
      asExpected(resolved.spec, tally.tests.get(id)!, planned),
    );
    return isExpected ? EXIT.valid : EXIT.invalid;
  }
  const failing = tally.findings.all.filter(
    (finding) =>
      finding.valid === 'crashed' ||
      ((!isUpdated || finding.fastest.isUnconfirmed) && isFailing(finding, knownFindings !== undefined)),
  );
  if (failing.some(isCertain)) return EXIT.invalid;
  const crashes = failing.filter(({ valid }) => valid === 'crashed');
  if (crashes.length > 0) return crashes.every(({ fastest }) => fastest.mistake) ? EXIT.usage : EXIT.crash;
  return failing.length > 0 ||
    tally.total.runs === 0 ||
    hasUndecidedTest(run) ||
    untestedIn(run) > 0 ||
    uncoveredTests(run) > 0
    ? EXIT.unknown
    : EXIT.valid;
}

/** A drawn test must lack something in this many runs before that counts, since one draw may leave little room for its operations. */
const MIN_DRAWS = 3;

/** The blind spots which show that a test did not verify what it declared. The faults of a drawn test are Momus's choice. */
export function unverifiedIn({ tests, tally }: CampaignRun): SharedBlindSpot<RunSummary>[] {
  const tested = [...tests].flatMap(([id, { draw, resolved }]) => {
    const { runs, blindSpots } = tally.tests.get(id)!;
    const spots = unverified(blindSpots.lasting, resolved.spec);
    const isDrawn = draw !== undefined;
    return runs === 0
      ? []
      : { isDrawn, spots: spots.filter((spot) => !isDrawn || groupOf(spot) !== 'no-fault') };
  });
  const isEverywhere = ({ name }: BlindSpot) =>
    tested.every(({ spots }) => spots.some((spot) => spot.name === name));
  return tested.flatMap(({ isDrawn, spots }) =>
    spots.filter((spot) => !isDrawn || spot.runs >= MIN_DRAWS || isEverywhere(spot)),
  );
}

/** Whether all runs of some test were `unknown`. No known finding excuses that. */
export function hasUndecidedTest({ tests, tally }: CampaignRun): boolean {
  return [...tests].some(([id, { draw }]) => {
    const { runs, unknown } = tally.tests.get(id)!;
    return runs === unknown && runs >= (draw === undefined ? 1 : MIN_DRAWS);
  });
}

/** Whether no run of servers has both performed operations and reached a verdict. */
export function hasTestedNothing({ tally: { total } }: CampaignRun): boolean {
  return total.valid === 0 && (total.invalid === 0 || total.operations === 0);
}

/** Counts the tests of a campaign file that have no run. A general campaign may only sample its tests. */
export function untestedIn(run: CampaignRun): number {
  const { tests, tally } = run;
  // A known crash during the boot leaves all tests of a general campaign untested.
  if (run.isGeneral && hasTestedNothing(run)) return tests.size;
  return [...tests].filter(([id, { draw }]) => draw === undefined && tally.tests.get(id)!.runs === 0).length;
}

/** Counts the tests that are `unknown` because no run covered a goal, gap, guarantee or capability. */
export function uncoveredTests(run: CampaignRun): number {
  const { tests, tally, isOpenEnded } = run;
  const unverifiedTests = new Set(unverifiedIn(run).map(({ first }) => first.testId));
  return [...tests].filter(
    ([id, { resolved }]) =>
      unverifiedTests.has(id) ||
      intolerable(tally.tests.get(id)!.blindSpots.uncovered, resolved.spec).length > 0 ||
      tally.coverage.failsStrictMode(resolved.spec, isOpenEnded),
  ).length;
}
