import { type Request, type Response, resultOf } from './protocol.ts';

/** The wear of a run that creates few realms, where an ordinary run counts as 1. */
const LIGHT_RUN = 0.1;

/** The wear of a trial of interleavings from a snapshot. A search has hundreds, and a new process would lose its snapshots. */
const INTERLEAVED_RUN = 0.01;

/** The resident memory, in bytes, above which a process that traces servers is replaced soon. */
const MEMORY_LIMIT = 700 * 2 ** 20;

/** The wear of a run that ends above `MEMORY_LIMIT`. If all runs need that much, a process still serves a few of them. */
const HEAVY_RUN = 6;

/**
 * Returns how much a request counts towards replacing its process (`MAX_RUNS`). A run of traced servers creates only one realm, and
 * a run from a snapshot creates its realms in a fork, so both count as light runs.
 */
export function wearOf(request: Request, response: Response): number {
  if (request.type === 'isOutdated') return 0;
  if (request.type === 'runSpec') {
    if (request.snapshots !== undefined) return LIGHT_RUN;
    if (request.spec.world !== 'virtual' || response.type === 'error') return 1;
    return (response.memory ?? 0) > MEMORY_LIMIT ? HEAVY_RUN : LIGHT_RUN;
  }
  const isTrial = request.type === 'runTest' && request.module !== undefined && response.type === 'result';
  if (!isTrial) return 1;
  const { wear, isFromSnapshot } = resultOf<typeof request>(response);
  if (!isFromSnapshot) return 1;
  return wear ?? (request.task.interleaving === undefined ? LIGHT_RUN : INTERLEAVED_RUN);
}
