import { publicSpec } from '../../core/spec/file/format.ts';
import { blindSpotFields } from '../../report/record/judged.ts';
import { NATIVE } from '../../search/campaign/general/families.ts';
import type { CampaignRun } from '../../search/campaign/run-campaign.ts';
import { jsonOutput } from '../terminal/json-output.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { apiCoverageOf, avoidedIn } from './campaign-details.ts';
import { asExpected } from './campaign-outcome.ts';
import type { FindingReport } from './finding-list.ts';

/** Prints a line for each test of a campaign, and then for each finding. */
export function printCampaignJson(
  { campaign: planned, cells, tally, sites, stopped }: CampaignRun,
  report: FindingReport,
  terminal: Terminal,
): void {
  for (const [id, cell] of cells) {
    const { kinds, blindSpots: spots, failedProbes, ...counts } = tally.cells.get(id)!;
    const stoppedSeeds = stopped.all.filter((run) => run.cell === id).map(({ seed }) => seed);
    const { seed: _, ...spec } = publicSpec(cell.resolved.spec);
    const isExpected = asExpected(cell.resolved.spec, tally.cells.get(id)!, planned);
    terminal.out(
      jsonOutput({
        cell: id,
        asExpected: isExpected,
        ...counts,
        ...(failedProbes > 0 && { failedProbes }),
        kinds: Object.fromEntries(kinds),
        ...blindSpotFields([...spots.all, ...tally.coverage.blindSpotsOf(cell.resolved.spec)]),
        guarantees: tally.coverage.guarantees.get(cell.resolved.spec.system),
        failover: cell.failover?.measured,
        struck: tally.coverage.struck.get(cell.resolved.spec.system),
        ...(spots.accepted.length > 0 && { acceptedBlindSpots: spots.accepted }),
        ...(spots.excusedExits.length > 0 && { excusedExits: spots.excusedExits }),
        ...(spots.closedGaps.length > 0 && {
          closedGaps: [...new Set(spots.closedGaps.map(({ name }) => name))],
        }),
        ...(stoppedSeeds.length > 0 && { stoppedSeeds }),
        sites: sites.coverageOf(cell.resolved.spec),
        ...(cell.focuses?.has(NATIVE) && { native: tally.native.of(id) }),
        ...(tally.plan && {
          time: tally.draws.time,
          untested: tally.coverage.gaps().flatMap(({ card }) => card?.name ?? []),
          pairs: tally.draws.pairsIn(tally.plan),
          avoided: avoidedIn(tally),
          growth: tally.novelty.growth,
        }),
        api: apiCoverageOf(tally, cell.resolved.spec.system),
        spec,
      }),
    );
  }
  for (const failure of report.findings) terminal.out(jsonOutput({ failure }));
  for (const unseen of report.unseen) terminal.out(jsonOutput({ unseen }));
}
