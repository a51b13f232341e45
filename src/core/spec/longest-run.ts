import { formatDuration, HOUR } from '../world/nanos.ts';
import type { SpecErrors } from './spec-errors.ts';
import type { RunSettings } from './test-spec.ts';

/** 100 days. Times in ns are exact as doubles for 104 days, which leaves room for the final reads. */
const MAX_DURATION = 2_400 * HOUR;

/** Rejects a run so long that its event times would no longer be exact. */
export function rejectTooLongRun(
  { timeLimit, recovery, settle, timeout }: RunSettings,
  mistakes: SpecErrors,
): void {
  const total = timeLimit + recovery + settle + timeout;
  if (total > MAX_DURATION)
    mistakes.add(
      ['timeLimit'],
      `a run of ${formatDuration(total)} (time limit, recovery, settle and timeout) is too long; the maximum is ${formatDuration(MAX_DURATION)}`,
    );
}
