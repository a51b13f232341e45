import type { AcceptedBlindSpot, BlindSpot } from '../../checkers/checker.ts';
import type { SharedBlindSpot } from '../core/spec/blind-spots.ts';
import { counted } from '../core/text/counts.ts';
import { cutMiddle } from './layout.ts';

/** Maximum displayed length of a sentence, which may contain long user-defined names. */
const LONGEST_SENTENCE = 400;

/** A blind spot with the name by which a test can accept it. */
export function blindSpotText({ name, text }: BlindSpot): string {
  return `${text} [${name}]`;
}

/** The blind spots of a record, each with its name. Records of earlier releases have no names. */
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

/** An accepted blind spot with its reason. */
function acceptedText({ name, text, reason }: AcceptedBlindSpot): string {
  return `accepted [${name}]: ${cutMiddle(text, LONGEST_SENTENCE)}; reason: ${cutMiddle(reason, LONGEST_SENTENCE)}`;
}

/** Lines for unverified things that need no warning: accepted blind spots, and inherent limits of the world. */
export function remarkLines({
  accepted = [],
  limits = [],
}: {
  readonly accepted?: readonly AcceptedBlindSpot[] | undefined;
  readonly limits?: Iterable<string> | undefined;
}): string[] {
  return [...accepted.map(acceptedText), ...[...limits].map((limit) => `note: ${limit}`)];
}

/** A line for a blind spot of several runs. `nameOf` identifies a run: `seed 3`. */
export function blindSpotLine<Run>(
  { name, text, runs, first, isUnreached }: SharedBlindSpot<Run>,
  nameOf: (run: Run) => string,
): string {
  const sentence = cutMiddle(text, LONGEST_SENTENCE);
  const line = isUnreached
    ? `! ${sentence} in ${counted(runs, 'run')}, so a pass proves little`
    : `! ${counted(runs, 'run')} (${nameOf(first)}${runs > 1 ? ' ...' : ''}): ${sentence}, so the pass proves little`;
  return blindSpotText({ name: cutMiddle(name, LONGEST_SENTENCE), text: line });
}

/** The line above a list of blind spots. */
export const BLIND_SPOTS = 'blind spots:';
