import type { BlindSpot } from '../core/spec/blind-spots.ts';
import { counted } from '../core/text/counts.ts';
import { cutMiddle } from './layout.ts';

/** The most columns of a sentence, which may hold long names of the user's. */
const LONGEST_SENTENCE = 400;

/** A line for a blind spot of several runs. `nameOf` identifies a run: `seed 3`. */
export function blindSpotLine<Run>(
  { text, runs, first, isUnreached }: BlindSpot<Run>,
  nameOf: (run: Run) => string,
): string {
  const sentence = cutMiddle(text, LONGEST_SENTENCE);
  if (isUnreached) return `! ${sentence} in ${counted(runs, 'run')}, so a pass proves little`;
  return `! ${counted(runs, 'run')} (${nameOf(first)}${runs > 1 ? ' ...' : ''}): ${sentence}, so the pass proves little`;
}

/** The line above a list of blind spots. */
export const BLIND_SPOTS = 'blind spots:';
