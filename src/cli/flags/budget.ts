import { MILLISECOND, parseDuration } from '../../core/world/nanos.ts';

/** The longest delay of a timer, in ms. */
const LONGEST = 2 ** 31 - 1;

/** Reads `--budget`, in ms. */
export function readBudget(text: string): number {
  return Math.min(LONGEST, parseDuration(text, '--budget') / MILLISECOND);
}
