import { formatDuration, HOUR } from '../world/nanos.ts';
import type { Mistakes } from './mistakes.ts';
import type { RunSettings } from './test-spec.ts';

/** Times of events are exact for 104 days; that leaves room for what comes after the last setting. */
const LONGEST = 2_400 * HOUR;

/** Refuses a run at whose end times would no longer be exact. */
export function refuseTooLong(
  { timeLimit, recovery, settle, timeout }: RunSettings,
  mistakes: Mistakes,
): void {
  const all = timeLimit + recovery + settle + timeout;
  if (all > LONGEST)
    mistakes.add(
      ['timeLimit'],
      `a run of ${formatDuration(all)} (time limit, recovery, settle and timeout) is too long; at most ${formatDuration(LONGEST)}`,
    );
}
