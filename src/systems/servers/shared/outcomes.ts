import { type Completion, failedBy, internalErrorIn, type KnownError } from '../toolkit.ts';

/** Tracks an operation in progress, so that an error can be classified as definite or indeterminate. */
export interface Attempt {
  /** Whether a request that may change state has been sent. */
  changes: boolean;
  /** Whether a request of the operation has taken effect. No error of a later request is then a definite failure. */
  tookEffect?: boolean;
}

/** Returns the completion of an operation that has thrown an error. An internal error of the server is recorded with its code. */
export function outcomeOf(error: unknown, table: readonly KnownError[], attempt: Attempt): Completion {
  const internal = internalErrorIn(error);
  if (internal !== undefined)
    return { type: attempt.changes || attempt.tookEffect ? 'info' : 'fail', error: internal };
  const completion = failedBy(error, table, { reads: !attempt.changes, exactCodes: true });
  return attempt.tookEffect ? { type: 'info', error: completion.error } : completion;
}
