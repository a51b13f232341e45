import type { RandomStream } from '../world/random.ts';
import type { Generator, GeneratorContext, Planned } from './generator.ts';

/** Transforms each operation of a generator with `change`. */
export function map(change: (op: Planned) => Planned, generator: Generator): Generator {
  return {
    next(context) {
      const step = generator.next(context);
      return step !== 'done' && 'op' in step ? { op: change(step.op) } : step;
    },
    observe: generator.observe?.bind(generator),
  };
}

/**
 * Emits only the operations for which `keep` returns true. Loops forever if the generator is infinite and
 * `keep` rejects every operation.
 */
export function filter(keep: (op: Planned) => boolean, generator: Generator): Generator {
  return {
    next(context) {
      for (;;) {
        const step = generator.next(context);
        if (step === 'done' || 'pending' in step || keep(step.op)) return step;
      }
    },
    observe: generator.observe?.bind(generator),
  };
}

/** Gives a generator its own random stream, so that its random numbers do not depend on other generators. */
export function withRandom(random: RandomStream, generator: Generator): Generator {
  const observe = generator.observe?.bind(generator);
  // Copy field by field: a spread copy has a different V8 hidden class, which slows every generator that reads it.
  const withOwnRandom = ({
    time,
    nodes,
    concurrency,
    threads,
    free,
  }: GeneratorContext): GeneratorContext => ({
    time,
    random,
    nodes,
    concurrency,
    threads,
    free,
  });
  return {
    next: (context) => generator.next(withOwnRandom(context)),
    observe: observe && ((event, context) => observe(event, withOwnRandom(context))),
  };
}
