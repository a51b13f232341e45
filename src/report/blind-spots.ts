import type { AcceptedBlindSpot, BlindSpot } from '../../checkers/checker.ts';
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

/** Formats all blind spots of a run record with `blindSpotText`. Records of earlier releases have no names, so only their text is shown. */
export function blindSpotTexts({
  blindSpots = [],
  blindSpotNames: names = [],
}: {
  readonly blindSpots?: readonly string[] | undefined;
  readonly blindSpotNames?: readonly string[] | undefined;
}): string[] {
  return blindSpots.map((text, i) =>
    names[i] === undefined ? text : blindSpotText({ name: names[i], text }),
  );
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

/** The heading of a list of blind spots. */
export const BLIND_SPOTS = 'blind spots:';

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
