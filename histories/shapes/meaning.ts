import type { Decoded } from '../decoder.ts';
import { withEmptyQueues } from './empty-queues.ts';
import { withUsualNames } from './functions.ts';
import { withKeys } from './keys.ts';
import { withNumbers } from './numbers.ts';
import { withRefusals } from './refusals.ts';

/**
 * The history with the meaning that its values have, whichever format they were read from: functions have their
 * usual names, keys stand beside values, what did nothing has failed, and numbers are numbers. `tuples`: whether values are pairs `[key value]`; found out where absent.
 */
export function withMeaning(read: Decoded, tuples?: boolean): Decoded {
  // In what Momus wrote nothing is guessed; keys stand in its values only if the user says so.
  if (read.byMomus) return tuples ? withKeys(read, tuples) : read;
  return withNumbers(withEmptyQueues(withRefusals(withKeys(withUsualNames(read), tuples))));
}
