import type { Model } from '../model.ts';
import { unknownFunction } from './unknown-function.ts';

/**
 * A counter that starts at `initial`, with `add` (the amount may be negative) and `read`. A read of null counts as
 * `initial`.
 */
export function counterFrom(initial: number): Model<number> {
  return {
    name: 'counter',
    init: () => initial,
    step(state, { f, argument, result, outcome }) {
      if (f === 'add') return state + Number(argument ?? 1);
      if (f === 'read') return outcome === 'info' || (result ?? initial) === state ? state : undefined;
      throw unknownFunction('counter', f, ['add', 'read']);
    },
    equal: (a, b) => a === b,
    hash: (state) => state,
    describe: String,
    additive: true,
    effect: ({ f }) => (f === 'read' ? 'none' : undefined),
  };
}

/** A counter that starts at 0. */
export const counterModel: Model<number> = counterFrom(0);
