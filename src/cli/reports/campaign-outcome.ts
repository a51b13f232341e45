import { intolerable, type Strictness } from '../../core/spec/blind-spots.ts';
import type { Campaign } from '../../core/spec/campaign/campaign.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { CampaignRun } from '../../search/campaign/run-campaign.ts';
import type { CellCounts } from '../../search/campaign/tally.ts';
import { EXIT } from '../exit-codes.ts';
import { isCertain, isFailing } from './finding-list.ts';

/** Whether a test's results match the campaign's expectation. */
export function asExpected(
  spec: Pick<TestSpec, 'bugs'> & Strictness,
  counts: CellCounts,
  { expect }: Pick<Campaign, 'expect'>,
): boolean {
  if (expect === 'bugs-found' && spec.bugs.length > 0) return counts.invalid > 0;
  if (intolerable(counts.blindSpots.uncovered, spec).length > 0) return false;
  return counts.runs > 0 && !hasFailure(counts);
}

/** Whether a run or a failover probe of a test has not passed. */
export function hasFailure({ runs, valid, failedProbes }: CellCounts): boolean {
  return valid < runs || failedProbes > 0;
}

/**
 * Returns the exit code of the worst result, in the order: invalid, crash, usage error, unknown, valid. A campaign with
 * seeded bugs passes only if it finds them all.
 */
export function exitCodeOf(run: CampaignRun, isUpdated: boolean): number {
  const { campaign: planned, cells, tally, known: knownFindings } = run;
  if (planned.expect === 'bugs-found') {
    const isExpected = [...cells].every(([id, { resolved }]) =>
      asExpected(resolved.spec, tally.cells.get(id)!, planned),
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
  return failing.length > 0 || tally.total.runs === 0 || untestedIn(run) > 0 || uncoveredTests(run) > 0
    ? EXIT.unknown
    : EXIT.valid;
}

/** Whether no run of servers has both performed operations and reached a verdict. */
export function hasTestedNothing({ tally: { total } }: CampaignRun): boolean {
  return total.valid === 0 && (total.invalid === 0 || total.operations === 0);
}

/** Counts the strict tests of a campaign file that have no run. Any other campaign may only sample its tests. */
export function untestedIn(run: CampaignRun): number {
  const { cells, tally } = run;
  // A known crash during the boot leaves all tests of a general campaign untested.
  if (run.isGeneral && hasTestedNothing(run)) return cells.size;
  return [...cells].filter(
    ([id, { draw, resolved }]) =>
      resolved.spec.strict && draw === undefined && tally.cells.get(id)!.runs === 0,
  ).length;
}

/** Counts the tests that are `unknown` because no run covered a goal, gap, guarantee or capability. */
export function uncoveredTests({ cells, tally, isOpenEnded }: CampaignRun): number {
  return [...cells].filter(
    ([id, { resolved }]) =>
      intolerable(tally.cells.get(id)!.blindSpots.uncovered, resolved.spec).length > 0 ||
      tally.coverage.failsStrictMode(resolved.spec, isOpenEnded),
  ).length;
}
