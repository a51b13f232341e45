import type { Generator, GeneratorContext } from './generator.ts';
import { observeAll } from './observe.ts';
import { pollRoundRobin } from './step.ts';

/**
 * Picks one of the generators at random for each operation, and waits for it if it has no operation yet. Ends
 * when all generators are exhausted.
 */
export function mix(...generators: readonly Generator[]): Generator {
  const remaining = generators.slice();
  let chosen: number | undefined;
  return {
    next(context) {
      while (remaining.length > 0) {
        chosen ??= context.random.int(remaining.length);
        const step = remaining[chosen]!.next(context);
        if (step !== 'done') {
          if ('op' in step) chosen = undefined;
          return step;
        }
        remaining.splice(chosen, 1);
        chosen = undefined;
      }
      return 'done';
    },
    observe: observeAll(generators),
  };
}

/**
 * Takes each operation from whichever generator is ready first; ties are broken at random. Ends when all
 * generators are exhausted.
 */
export function any(...generators: readonly Generator[]): Generator {
  const poll = (i: number, context: GeneratorContext) => generators[i]!.next(context);
  return {
    next(context) {
      const start = generators.length > 1 ? context.random.int(generators.length) : 0;
      return pollRoundRobin(generators.length, start, context, poll);
    },
    observe: observeAll(generators),
  };
}

/** Takes one operation from each generator in turn. Ends as soon as it reaches an exhausted generator. */
export function flipFlop(...generators: readonly Generator[]): Generator {
  let turn = 0;
  return {
    next(context) {
      const step = generators[turn]!.next(context);
      if (step !== 'done' && 'op' in step) turn = (turn + 1) % generators.length;
      return step;
    },
    observe: observeAll(generators),
  };
}

/**
 * Mixes a random subset of the generators: each is included with probability 1/2, and at least one is.
 * Leaving out some kinds of operation lets the rest reach deeper states (Groce et al., Swarm Testing, 2012).
 */
export function swarm(...generators: readonly Generator[]): Generator {
  let chosen: Generator | undefined;
  return {
    next(context) {
      if (chosen === undefined) {
        const kept = generators.filter(() => context.random.chance(0.5));
        chosen = mix(...(kept.length > 0 ? kept : [context.random.pick(generators)]));
      }
      return chosen.next(context);
    },
    observe: observeAll(generators),
  };
}
