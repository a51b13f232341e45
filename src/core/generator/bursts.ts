import { type Nanos, SECOND } from '../world/nanos.ts';
import type { Generator, Thread } from './generator.ts';
import { earlierWait } from './step.ts';

/** Load that comes in bursts. Burst `k` begins at `k × period`. */
export interface Bursts {
  readonly period: Nanos;
  /** Operations per thread and burst, on average. */
  readonly length: number;
}

/** Returns bursts that preserve a test's average rate, or undefined if the test has no bursts. */
export function burstsOf(test: {
  readonly burst?: number | undefined;
  readonly concurrency: number;
  readonly rate: number;
}): Bursts | undefined {
  const { burst: length = 0, concurrency, rate } = test;
  return length === 0 ? undefined : { length, period: Math.ceil((SECOND * length * concurrency) / rate) };
}

/**
 * Makes all threads start at the same time and perform a few operations back to back. Evenly spaced operations
 * would hardly ever overlap at the low rates that a traced server can handle. Each thread has its own quota, so
 * a node that fails fast cannot use up a burst.
 */
export function inBursts({ period, length }: Bursts, generator: Generator): Generator {
  const performed = new Map<Thread, number>();
  let [end, quota] = [0, 0];
  return {
    next({ time, random, nodes, concurrency, threads, free: idle }) {
      if (time >= end) {
        end = (Math.floor(time / period) + 1) * period;
        quota = random.between(1, 2 * length - 1);
        performed.clear();
      }
      const free = idle.filter((thread) => (performed.get(thread) ?? 0) < quota);
      const step = generator.next({ time, random, nodes, concurrency, threads, free });
      if (step === 'done') return step;
      if ('pending' in step) return { pending: earlierWait(step.pending, { until: end }) };
      performed.set(step.op.thread, (performed.get(step.op.thread) ?? 0) + 1);
      return step;
    },
    observe: generator.observe?.bind(generator),
  };
}
