import { setTimeout as sleep } from 'node:timers/promises';
import { MILLISECOND, type Nanos } from '../toolkit.ts';

/** Returns a function that polls until a new cluster has reached a goal. It retries after errors, and names the last one if it gives up. */
export function bootstrapWaiter({
  within,
  every,
}: {
  readonly within: Nanos;
  readonly every: Nanos;
}): (goal: string, isDone: () => Promise<boolean>) => Promise<void> {
  return async (goal, isDone) => {
    const deadline = performance.now() + within / MILLISECOND;
    let reason = '';
    while (performance.now() < deadline) {
      try {
        if (await isDone()) return;
      } catch (error) {
        reason = `: ${(error as Error).message}`;
      }
      await sleep(every / MILLISECOND);
    }
    throw new Error(`the new cluster did not ${goal}${reason}`);
  };
}
