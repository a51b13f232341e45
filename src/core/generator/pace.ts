import type { Nanos } from '../world/nanos.ts';
import type { Generator, GeneratorContext } from './generator.ts';

/**
 * Spaces operations by random delays, uniform in [0, 2 × `mean`) nanoseconds. The delay applies across all
 * threads, so `stagger(1e9 / rate, generator)` emits `rate` operations per second in total. As in Jepsen, it
 * does not catch up after all threads were busy.
 */
export function stagger(mean: Nanos, generator: Generator): Generator {
  return spaced(generator, (context) => Math.floor(context.random.float() * 2 * mean));
}

/** Spaces operations at least `interval` nanoseconds apart, across all threads. */
export function delay(interval: Nanos, generator: Generator): Generator {
  return spaced(generator, () => interval);
}

/** Emits nothing for `duration` nanoseconds, counted from when it is first asked, and then ends. */
export function sleep(duration: Nanos): Generator {
  let end: Nanos | undefined;
  return {
    next(context) {
      end ??= context.time + duration;
      return context.time >= end ? 'done' : { pending: { until: end } };
    },
  };
}

/** Pauses after each operation. The generator is polled only after the pause, since any operation that it returns must be invoked at once. */
function spaced(generator: Generator, pause: (context: GeneratorContext) => Nanos): Generator {
  let nextTime = 0;
  return {
    next(context) {
      if (context.time < nextTime) return { pending: { until: nextTime } };
      const step = generator.next(context);
      if (step !== 'done' && 'op' in step) nextTime = context.time + pause(context);
      return step;
    },
    observe: generator.observe?.bind(generator),
  };
}
