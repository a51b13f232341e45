import { MILLISECOND, parseDuration } from '../../core/world/nanos.ts';

/** The longest delay that a timer supports, in ms. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** Parses `--budget` and returns it in ms. */
export function readBudget(text: string): number {
  return Math.min(MAX_TIMER_MS, parseDuration(text, '--budget') / MILLISECOND);
}
