import { invariant } from '../../core/faults/invariant.ts';
import { printNotice } from '../../core/runtime/notice.ts';

let fallbacks = 0;

/**
 * Records that a snapshot has failed, so that the current run starts again at time zero. With `MOMUS_FALLBACKS=fail`, which the test
 * suite sets, this is a failed assertion instead.
 */
export function recordFallback(reason: string): void {
  invariant(process.env.MOMUS_FALLBACKS !== 'fail', `no snapshot fails (${reason})`);
  fallbacks++;
  printNotice(`a snapshot failed, so this run starts again at time zero: ${reason}`);
}

/** Adds the fallbacks since the last call to the statistics of a run. */
export function withFallbacks<Result extends { readonly counts: Readonly<Record<string, number>> }>(
  result: Result,
): Result {
  const snapshotFallbacks = fallbacks;
  fallbacks = 0;
  return snapshotFallbacks === 0 ? result : { ...result, counts: { ...result.counts, snapshotFallbacks } };
}
