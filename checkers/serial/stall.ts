// Recognizes an exhausted connection pool whose timeout turns the deadlock into errors.

import type { ObservedCall, Response, TrialOutcome } from './outcome.ts';

/** A stall lasts at least this long, plus twice the operation's usual duration, in ns. */
const MIN_STALL = 900e6;

/** A period of a burst in which several transactions were open, and none made a call. */
export interface Stall {
  /** The index of the rollback that ends it, among the trial's calls. */
  readonly end: number;
  /** In ns. */
  readonly length: number;
}

export function isServerFailure({ status = 0, error }: Response): boolean {
  return status >= 500 || error !== undefined;
}

/** Whether a response rejects a request because of a concurrent one, for which the service may have waited on purpose. */
export function isConflict({ status }: Response): boolean {
  return status === 409 || status === 423;
}

/**
 * Finds the first stall of a burst, however the service reports the rollback. Overload is no stall, because the transactions that have a
 * connection still commit. Neither is a lock timeout, because the database then reports an error before the rollback.
 */
export function stallOf({ calls, observations, usualDuration }: TrialOutcome): Stall | undefined {
  if (usualDuration === undefined || isConflict(observations[0]!.responses.A!)) return undefined;
  const pools = new Map<string, { open: number; hasError: boolean; last: ObservedCall }>();
  for (const [end, call] of calls.entries()) {
    const { from, to, transaction, time, result } = call;
    if (transaction === undefined) continue;
    const { open = 0, hasError = false, last = call } = pools.get(`${from} ${to}`) ?? {};
    const length = time - last.time;
    if (transaction === 'rollback' && open > 1 && !hasError && length >= MIN_STALL + 2 * usualDuration)
      return { end, length };
    pools.set(`${from} ${to}`, {
      open: open + { begin: 1, inside: 0, commit: -1, rollback: -1 }[transaction],
      hasError: hasError || result?.error !== undefined,
      last: call,
    });
  }
  return undefined;
}
