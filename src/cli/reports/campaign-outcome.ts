// Prepares the results of a campaign for the gate.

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
import { counted } from '../../core/text/counts.ts';
import { EXIT } from '../../findings/exit-codes.ts';
import { exitCodeOf, type Gate, MIN_DRAWS } from '../../findings/gate.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import type { CampaignState } from '../../search/campaign/campaign-state.ts';
import type { TestCounts } from '../../search/campaign/tally.ts';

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

/** A campaign with seeded bugs passes only if it finds them all. */
export function campaignExitCode(state: CampaignState): number {
  const { record, tally } = state;
  if (record.expect === 'valid') return exitCodeOf(gateOf(state));
  const hasFoundAll = [...tally.specs].every(([id, spec]) => asExpected(spec, tally.tests.get(id)!, record));
  return hasFoundAll ? EXIT.valid : EXIT.invalid;
}

export function gateOf(state: CampaignState): Gate {
  const { record, facts, tally } = state;
  const { size } = uncoveredTests(state);
  const mode = tally.specs.values().some(({ strict }) => strict) ? ' in strict mode' : '';
  const { valid, invalid, operations } = tally.total;
  const areSamples = record.isGeneral === true;
  return {
    findings: tally.findings.all,
    hasKnown: record.known !== undefined,
    updatesKnown: facts.updatesKnown,
    tests: [...tally.tests.values()],
    areSamples,
    hasTestedNothing: areSamples && valid === 0 && (invalid === 0 || operations === 0),
    blindSpots:
      size > 0 ? `${counted(size, 'test')} ${size === 1 ? 'has' : 'have'} blind spots${mode}` : undefined,
  };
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
