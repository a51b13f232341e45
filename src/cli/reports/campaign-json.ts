import { publicSpec } from '../../core/spec/file/format.ts';
import { blindSpotFields } from '../../report/record/judged.ts';
import { NATIVE } from '../../search/campaign/general/scenarios.ts';
import type { CampaignRun } from '../../search/campaign/run-campaign.ts';
import { storedFinding, TEST_ID } from '../../search/campaign/stored-names.ts';
import { jsonOutput } from '../terminal/json-output.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { apiCoverageOf, avoidedIn } from './campaign-details.ts';
import type { CampaignResult } from './campaign-result.ts';
import { countsByStatus } from './finding-list.ts';

/** Prints a line for each test of a campaign, and then for each finding. */
export function printCampaignJson(
  { tests, tally, sites, stopped, state }: CampaignRun,
  result: CampaignResult,
  terminal: Terminal,
): void {
  const { name, verdict, exitCode, findings: report, leads } = result;
  const campaign = {
    name,
    ...verdict,
    exitCode,
    runs: result.counts,
    findings: countsByStatus(report),
    ...(leads.length > 0 && { leads }),
  };
  for (const { id, valid } of result.tests) {
    const test = tests.get(id)!;
    const {
      kinds,
      blindSpots: spots,
      failedProbes,
      recurrences,
      withoutFinalReads,
      ...counts
    } = tally.tests.get(id)!;
    const stoppedSeeds = stopped.all.filter((run) => run.testId === id).map(({ seed }) => seed);
    const { seed: _, ...spec } = publicSpec(test.resolved.spec);
    terminal.out(
      jsonOutput({
        [TEST_ID]: id,
        asExpected: valid === true,
        ...counts,
        ...(failedProbes > 0 && { failedProbes }),
        ...(recurrences > 0 && { recurrences }),
        ...(withoutFinalReads > 0 && { withoutFinalReads }),
        kinds: Object.fromEntries(kinds),
        ...blindSpotFields([...spots.all, ...tally.coverage.blindSpotsOf(test.resolved.spec)]),
        guarantees: tally.coverage.guarantees.get(test.resolved.spec.system),
        failover: test.failover?.measured,
        struck: tally.coverage.struck.get(test.resolved.spec.system),
        ...(spots.accepted.length > 0 && { acceptedBlindSpots: spots.accepted }),
        ...(spots.excusedExits.length > 0 && { excusedExits: spots.excusedExits }),
        ...(spots.closedGaps.length > 0 && {
          closedGaps: [...new Set(spots.closedGaps.map(({ name }) => name))],
        }),
        ...(stoppedSeeds.length > 0 && { stoppedSeeds }),
        sites: sites.coverageOf(test.resolved.spec),
        ...(test.scenarios?.has(NATIVE) && { native: tally.native.of(id) }),
        ...(tally.plan && {
          time: tally.draws.time,
          sizes: tally.draws.sizes,
          untested: tally.coverage.gaps().flatMap(({ fault }) => fault?.name ?? []),
          pairs: tally.draws.pairsIn(tally.plan),
          avoided: avoidedIn(tally),
          growth: tally.novelty.growth,
          followUps: Object.values(state.facts.series?.searches ?? {}).reduce(
            (sum, { runs }) => sum + runs,
            0,
          ),
          searches: state.facts.series?.searches,
          notReproduced: state.facts.series?.passed,
        }),
        api: apiCoverageOf(tally, test.resolved.spec.system),
        campaign,
        spec,
      }),
    );
  }
  for (const failure of report.findings) terminal.out(jsonOutput({ failure: storedFinding(failure) }));
  for (const unseen of report.unseen) terminal.out(jsonOutput({ unseen }));
}
