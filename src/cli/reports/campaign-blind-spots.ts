import type { BlindSpot } from '../../../checkers/checker.ts';
import { groupOf } from '../../../checkers/glossary/blind-spots.ts';
import { printable } from '../../core/text/in-quotes.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import { blindSpotLine, blindSpotLines, blindSpotText, remarkLines } from '../../report/blind-spots.ts';
import { wrap } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import type { CampaignState } from '../../search/campaign/campaign-state.ts';
import { describeGaps } from '../../search/campaign/general/gaps.ts';
import { unverifiedIn } from './campaign-outcome.ts';
import { testName } from './test-table.ts';

/** The most blind spots that a summary describes. It only names the rest. */
const MAX_DESCRIBED = { general: 4, file: 20 };

const GUARANTEE = 'unchecked-guarantee';

/** A blind spot with its description, which begins with `! `. */
export type DescribedSpot = BlindSpot & { readonly line: string };

export interface CampaignBlindSpots {
  readonly ofCampaign: readonly DescribedSpot[];
  /** The blind spots of single tests and runs. Any that prevent a pass come first. */
  readonly ofRuns: readonly DescribedSpot[];
  /** The accepted blind spots, and the limits of the world. */
  readonly remarks: readonly string[];
  readonly isStrict: boolean;
}

export function blindSpotsIn(state: CampaignState): CampaignBlindSpots {
  const { tally } = state;
  const nameOf = ({ testId }: RunSummary) => testName(state, testId);
  const uncovered = [...tally.tests.values()]
    .flatMap((test) => test.blindSpots.uncovered)
    .map((spot) =>
      tally.tests.size === 1 || spot.isGap ? spot : { ...spot, text: `${nameOf(spot.first)}: ${spot.text}` },
    );
  const rejected = new Set(unverifiedIn(state).map(({ name }) => name));
  const accepted = [...tally.tests.values()].flatMap((test) => test.blindSpots.accepted);
  return {
    ofCampaign: mergedSpots(state).map((spot) => ({ ...spot, line: printable(`! ${blindSpotText(spot)}`) })),
    ofRuns: [...uncovered, ...tally.blindSpots.all.sort((a, b) => b.runs - a.runs)]
      .sort((a, b) => Number(rejected.has(b.name)) - Number(rejected.has(a.name)))
      .map((spot) => ({ ...spot, line: blindSpotLine(spot, (line) => `${nameOf(line)} seed ${line.seed}`) })),
    remarks: remarkLines({
      accepted: [...new Map(accepted.map((spot) => [`${spot.name} ${spot.reason}`, spot])).values()],
      limits: tally.blindSpots.limits,
    }),
    isStrict: tally.specs.values().some(({ strict }) => strict),
  };
}

/** Formats the blind spots of a campaign by group, first those of the whole campaign and then those of single runs. */
export function formatBlindSpots(
  { blindSpots, isGeneral }: { readonly blindSpots: CampaignBlindSpots; readonly isGeneral: boolean },
  { paint, width }: Style,
): string {
  const { ofCampaign, ofRuns, remarks, isStrict } = blindSpots;
  const hasOwnLine = (spot: BlindSpot) => isStrict || ![null, 'incomplete-search'].includes(groupOf(spot));
  const room = isGeneral ? MAX_DESCRIBED.general - ofCampaign.length : MAX_DESCRIBED.file;
  const rest = ofRuns.filter(hasOwnLine).slice(Math.max(1, room));
  const names = [...new Set(rest.map(({ name }) => name))].slice(0, MAX_DESCRIBED.file).join(', ');
  const described = [...ofCampaign, ...ofRuns.filter((spot) => !rest.includes(spot))];
  const spots = [
    ...blindSpotLines(described, ({ line }) => line, isStrict),
    ...(rest.length > 0 ? [printable(`and ${rest.length} more, which --json describes: ${names}`)] : []),
  ];
  return [
    ...spots.map((line) => wrap(paint.yellow(line), width)),
    ...remarks.map((line) => wrap(paint.dim(line), width)),
  ].join('\n');
}

/** The blind spots of the whole campaign. In a general campaign, all gaps and guarantees share one entry. */
function mergedSpots({ record, tally }: CampaignState): BlindSpot[] {
  const spots = tally.coverage.blindSpotsOf(...tally.specs.values());
  if (!record.isGeneral) return spots;
  const gaps = tally.coverage.gaps();
  const guarantees = spots.filter(({ name }) => name.startsWith(GUARANTEE));
  const unchecked = guarantees.map(({ name }) => name.slice(GUARANTEE.length + 1)).join(', ');
  const untested = [
    ...describeGaps(gaps),
    ...(unchecked ? [`the guarantee${guarantees.length > 1 ? 's' : ''} ${unchecked}`] : []),
  ];
  return [
    ...(untested.length > 0 ? [{ name: 'untested', text: `not tested: ${untested.join('; ')}` }] : []),
    ...spots.filter((spot) => !guarantees.includes(spot) && gaps.every(({ name }) => name !== spot.name)),
  ];
}
