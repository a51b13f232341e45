import { as } from '../../../core/determinism/thread-state.ts';
import { Watch } from '../../../core/determinism/watch.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { guardThread } from './guard-thread.ts';

/**
 * Calls `action` under the restrictions of a simulated program, before the simulation starts. `random` seeds `node:crypto`. Throws a
 * `NondeterminismError` if `action` made a forbidden call, even if it caught the exception.
 */
export function guardedCall<T>(random: RandomStream, action: () => T): T {
  guardThread();
  const watch = new Watch({ random: () => random });
  try {
    return as(watch, action);
  } finally {
    watch.close();
    watch.check();
  }
}
