import type { Op } from '../../../histories/op.ts';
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
  return changingTimeLimit(() => duration, generator);
}

/** Like `timeLimit`, but asks for the duration at each step, with the time that has passed. */
export function changingTimeLimit(durationAfter: (elapsed: Nanos) => Nanos, generator: Generator): Generator {
  let start: Nanos | undefined;
  return {
    next(context) {
      start ??= context.time;
      const end = start + durationAfter(context.time - start);
      if (context.time >= end) return 'done';
      const step = generator.next(context);
      if (step === 'done' || 'op' in step) return step;
      return { pending: earlierWait(step.pending, { until: end }) };
    },
    observe: generator.observe?.bind(generator),
  };
}

/** Emits the operations of a generator until an event of the history matches. */
export function untilEvent(isEnd: (event: Op) => boolean, generator: Generator): Generator {
  let hasEnded = false;
  return {
    next: (context) => (hasEnded ? 'done' : generator.next(context)),
    observe(event, context) {
      hasEnded ||= isEnd(event);
      generator.observe?.(event, context);
    },
  };
}
