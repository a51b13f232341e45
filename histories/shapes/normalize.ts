import type { Decoded } from '../decoder.ts';
import { withEmptyQueues } from './empty-queues.ts';
import { withFalseAsFailure } from './false-results.ts';
import { withStandardNames } from './functions.ts';
import { withKeys } from './keys.ts';
import { withNumbers } from './numbers.ts';

/**
 * Normalizes another tool's history, in any format. It renames functions, moves keys out of values, marks calls that returned
 * `false` as failed, and normalizes empty-queue markers and numeric strings. `tuples` is as in `withKeys`.
 */
export function normalizeValues(read: Decoded, tuples?: boolean): Decoded {
  // Nothing is guessed in a file that Momus wrote. Keys are extracted only on request.
  if (read.byMomus) return tuples ? withKeys(read, tuples) : read;
  return withNumbers(withEmptyQueues(withFalseAsFailure(withKeys(withStandardNames(read), tuples))));
}
