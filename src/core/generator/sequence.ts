import type { Generator } from './generator.ts';
import { observeAll } from './observe.ts';
import { WAIT } from './step.ts';

/**
 * Runs generators one after another, without waiting for operations in progress (`phases` waits). All of the
 * generators observe the history from the start.
 */
export function sequence(...generators: readonly Generator[]): Generator {
  let current = 0;
  return {
    next(context) {
      for (; current < generators.length; current++) {
        const step = generators[current]!.next(context);
        if (step !== 'done') return step;
      }
      return 'done';
    },
    observe: observeAll(generators),
  };
}

/** Runs generators one after another. Calls `following` lazily for each next generator, until it returns null. */
export function chain(following: () => Generator | null): Generator {
  let current: Generator | null | undefined;
  return {
    next(context) {
      if (current === undefined) current = following();
      while (current !== null) {
        const step = current.next(context);
        if (step !== 'done') return step;
        current = following();
      }
      return 'done';
    },
    observe: (event, context) => current?.observe?.(event, context),
  };
}

/**
 * Repeats a generator `times` times (default: forever), calling `make` for a fresh one each time. Ends early
 * if a fresh generator is exhausted immediately, which would otherwise loop forever.
 */
export function cycle(make: () => Generator, times = Number.POSITIVE_INFINITY): Generator {
  let begun = 0;
  let wasEmpty = false;
  return chain(() => {
    if (wasEmpty || begun++ >= times) return null;
    wasEmpty = true;
    const generator = make();
    return {
      next(context) {
        const step = generator.next(context);
        if (step !== 'done') wasEmpty = false;
        return step;
      },
      observe: generator.observe?.bind(generator),
    };
  });
}

/** Waits until every thread is free, then runs the generator. */
export function synchronize(generator: Generator): Generator {
  let begun = false;
  return {
    next(context) {
      begun ||= context.free.length === context.threads.length;
      return begun ? generator.next(context) : WAIT;
    },
    observe: generator.observe?.bind(generator),
  };
}

/** Runs generators one after another. Each starts only when all earlier operations have completed. */
export function phases(...generators: readonly Generator[]): Generator {
  return sequence(...generators.map(synchronize));
}

/**
 * Runs `first`, waits for its operations to complete, then runs `second`. This is Jepsen's `then`; a
 * JavaScript module that exports `then` would be treated as a promise.
 */
export function andThen(first: Generator, second: Generator): Generator {
  return sequence(first, synchronize(second));
}
