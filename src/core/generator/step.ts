import type { GeneratorContext, Pending, Step } from './generator.ts';

/** No operation yet; poll again after the next event. */
export const WAIT: Step = { pending: {} };

/** Returns the wait that ends first. */
export function earlierWait(a: Pending, b: Pending): Pending {
  if (a.until === undefined) return b;
  if (b.until === undefined) return a;
  return a.until <= b.until ? a : b;
}

/**
 * Polls `count` sources round-robin, beginning at index `start`, and returns the first operation. If there is none, returns
 * the earliest wait, or `done` if all sources are exhausted.
 */
export function pollRoundRobin(
  count: number,
  start: number,
  context: GeneratorContext,
  ask: (i: number, context: GeneratorContext) => Step,
): Step {
  let pending: Pending | undefined;
  for (let i = 0; i < count; i++) {
    const step = ask((start + i) % count, context);
    if (step === 'done') continue;
    if ('op' in step) return step;
    pending = pending === undefined ? step.pending : earlierWait(pending, step.pending);
  }
  return pending === undefined ? 'done' : { pending };
}
