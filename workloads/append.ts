import { stats } from '../checkers/any-run/stats.ts';
import type { Key } from '../histories/op.ts';
import { operations } from '../src/core/generator/operations.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { checkersFor } from './guarantees/checkers-for.ts';
import { ActiveKeys, readTouchedKeys } from './shared/active-keys.ts';
import { drawSkewed, SKEW } from './shared/skew.ts';
import type { Workload } from './shared/workload.ts';

const PARAMETERS = {
  keys: {
    type: 'integer',
    default: 3,
    min: 1,
    max: 10_000,
    about: 'lists in use at a time; fewer means more contention',
  },
  'max-writes': {
    type: 'integer',
    default: 32,
    min: 1,
    about: 'appends to a list before it is retired',
  },
  'max-length': {
    type: 'integer',
    default: 4,
    min: 1,
    max: 1_000,
    about: 'maximum micro-operations per transaction',
  },
  reads: { type: 'probability', default: 0.5, about: 'share of reads among the micro-operations' },
  skew: SKEW,
} as const satisfies Parameters;

/** A step of a transaction. It reads a whole list (the result replaces the null), or appends a value that is new to the list. */
type MicroOperation = readonly ['r', Key, null] | readonly ['append', Key, number];

/** List-append transactions (Kingsbury and Alvaro, Elle, 2020). The value of a `txn` is an array of micro-operations. */
export const append: Workload = {
  name: 'append',
  about: 'transactions that read lists and append unique values to them',
  parameters: PARAMETERS,
  // Keep `max-writes` high enough. With fewer writes than clients, a list is retired before any transaction can build on another.
  shapes: {
    keys: [2, 4, 4, 10],
    skew: [0, 0, 1, 2],
    'max-writes': [8, 16, 32, 128],
    'max-length': [2, 4, 8, 32],
  },
  generator({ parameters }) {
    const values = parameters as ParameterValues<typeof PARAMETERS>;
    const lists = new ActiveKeys(values.keys, values['max-writes']);
    return operations(({ random }) => {
      const length = random.between(1, values['max-length']);
      const value = Array.from({ length }, (): MicroOperation => {
        const slot = drawSkewed(random, values.keys, values.skew);
        return random.chance(values.reads) ? ['r', lists.key(slot), null] : ['append', ...lists.write(slot)];
      });
      return { f: 'txn', value };
    });
  },
  finale: readTouchedKeys,
  checkers: (options) => [...checkersFor('append', options), stats()],
};
