import type { AcceptedBlindSpot, BlindSpot } from '../../checkers/checker.ts';
import { BLIND_SPOT_GROUPS, groupOf } from '../../checkers/glossary/blind-spots.ts';
import type { ExcusedExit, SharedBlindSpot } from '../core/spec/blind-spots.ts';
import { counted } from '../core/text/counts.ts';
import { printable } from '../core/text/in-quotes.ts';
import { cutMiddle } from './layout.ts';

/** The maximum displayed length of a sentence, which may contain long user-defined names. */
const MAX_SENTENCE_LENGTH = 400;

/** Formats one blind spot as `text [name]`. A test uses the name to accept the blind spot. */
export function blindSpotText({ name, text }: BlindSpot): string {
  return `${text} [${name}]`;
}

interface BlindSpotFields {
  readonly blindSpots?: readonly string[] | undefined;
  readonly blindSpotNames?: readonly string[] | undefined;
}

/** Formats all blind spots of a run record with `blindSpotText`. */
export function blindSpotTexts(record: BlindSpotFields): string[] {
  return blindSpotsInRecord(record).map(blindSpotText);
}

/** Formats a blind spot that the test has accepted, with the test's reason. */
function acceptedText({ name, text, reason }: AcceptedBlindSpot): string {
  return `accepted [${name}]: ${cutMiddle(text, MAX_SENTENCE_LENGTH)}; reason: ${cutMiddle(reason, MAX_SENTENCE_LENGTH)}`;
}

/** Formats the accepted blind spots and the inherent limits of the world. Unlike other blind spots, they are not shown as warnings. */
export function remarkLines({
  accepted = [],
  limits = [],
  excusedExits = [],
  closedGaps = [],
}: {
  readonly accepted?: readonly AcceptedBlindSpot[] | undefined;
  readonly limits?: Iterable<string> | undefined;
  readonly excusedExits?: readonly ExcusedExit[] | undefined;
  readonly closedGaps?: readonly BlindSpot[] | undefined;
}): string[] {
  const closed = [...new Set(closedGaps.map(({ name }) => printable(name)))].join(', ');
  return [
    ...(closed === '' ? [] : [`gaps that other runs closed: ${cutMiddle(closed, MAX_SENTENCE_LENGTH)}`]),
    ...accepted.map(acceptedText),
    ...excusedExits.map(
      ({ text, runs }) => `exit excused in ${counted(runs, 'run')}, since ${printable(text)}`,
    ),
    ...[...limits].map((limit) => `note: ${limit}`),
  ];
}

/** Formats a blind spot that several runs share, with the number of runs. `nameOf` names a run, as in `seed 3`. */
export function blindSpotLine<Run>(
  { name, text, runs, first, isUnreached }: SharedBlindSpot<Run>,
  nameOf: (run: Run) => string,
): string {
  const sentence = cutMiddle(text, MAX_SENTENCE_LENGTH);
  const line = isUnreached
    ? `! ${sentence} in ${counted(runs, 'run')}, so a pass proves little`
    : `! ${counted(runs, 'run')}${runs > 1 ? `, for example ${nameOf(first)}` : ` (${nameOf(first)})`}: ${sentence}, so the pass proves little`;
  return blindSpotText({ name: cutMiddle(name, MAX_SENTENCE_LENGTH), text: line });
}

/** Sorts blind spots into their groups, the worst first. Those without a group matter only in strict mode. */
export function byGroup<Spot extends BlindSpot>(
  spots: readonly Spot[],
  isStrict: boolean | undefined,
): { readonly heading: string; readonly members: readonly Spot[] }[] {
  return [...BLIND_SPOT_GROUPS, ...(isStrict ? [null] : [])]
    .map((group) => ({
      heading: group?.replace('-', ' ') ?? 'other blind spots',
      members: spots.filter((spot) => groupOf(spot) === group),
    }))
    .filter(({ members }) => members.length > 0);
}

/**
 * Lists blind spots under the headings of their groups. Outside strict mode, an incomplete search takes one line, and details are left to
 * the JSON output. `lineOf` formats a blind spot, beginning with `! `.
 */
export function blindSpotLines<Spot extends BlindSpot>(
  spots: readonly Spot[],
  lineOf: (spot: Spot) => string,
  isStrict: boolean | undefined,
): string[] {
  return byGroup(spots, isStrict).flatMap(({ heading, members }) => {
    if (isStrict || groupOf(members[0]!) !== 'incomplete-search')
      return [`${heading}:`, ...members.map(lineOf)];
    const more = members.length > 1 ? `; --json has ${members.length - 1} more` : '';
    return [`${heading}:${lineOf(members[0]!).slice(1)}${more}`];
  });
}

/** The blind spots of a run record. Records of the first releases have no names. */
export function blindSpotsInRecord({ blindSpots = [], blindSpotNames = [] }: BlindSpotFields): BlindSpot[] {
  return blindSpots.map((text, i) => ({ name: blindSpotNames[i] ?? 'vacuous-check', text }));
}

/** Says which declared guarantees were checked. The list is empty if the system declares none. */
export function guaranteeLines(guarantees: Readonly<Record<string, boolean>> = {}): string[] {
  const names = (isChecked: boolean) =>
    Object.keys(guarantees)
      .filter((name) => guarantees[name] === isChecked)
      .join(', ');
  if (Object.keys(guarantees).length === 0) return [];
  return [
    printable(
      `guarantees checked: ${names(true) || 'none'}${names(false) && `; not checked: ${names(false)}`}`,
    ),
  ];
}
