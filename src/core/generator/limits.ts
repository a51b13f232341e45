import type { Nanos } from '../world/nanos.ts';
import type { Generator } from './generator.ts';
import { earlierWait } from './step.ts';

/** Emits at most `count` operations of a generator. */
export function limit(count: number, generator: Generator): Generator {
  let left = count;
  return {
    next(context) {
      if (left <= 0) return 'done';
      const step = generator.next(context);
      if (step !== 'done' && 'op' in step) left--;
      return step;
    },
    observe: generator.observe?.bind(generator),
  };
}

/** Emits the operations of a generator for `duration` nanoseconds, counted from when it is first asked. */
export function timeLimit(duration: Nanos, generator: Generator): Generator {
  let end: Nanos | undefined;
  return {
    next(context) {
      end ??= context.time + duration;
      if (context.time >= end) return 'done';
      const step = generator.next(context);
      if (step === 'done' || 'op' in step) return step;
      return { pending: earlierWait(step.pending, { until: end }) };
    },
    observe: generator.observe?.bind(generator),
  };
}
