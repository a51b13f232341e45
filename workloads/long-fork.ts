import { stats } from '../checkers/any-run/stats.ts';
import type { Key } from '../histories/op.ts';
import { operations } from '../src/core/generator/operations.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { checkersFor } from './guarantees/checkers-for.ts';
import { readTouchedKeys } from './shared/active-keys.ts';
import type { Workload } from './shared/workload.ts';

const PARAMETERS = {
  groups: { type: 'integer', default: 2, min: 1, max: 10_000, about: 'groups of keys in use at a time' },
  'group-size': {
    type: 'integer',
    default: 3,
    min: 2,
    max: 1_000,
    about: 'keys of a group, which are read together',
  },
  reads: { type: 'probability', default: 0.6, about: 'share of reads among the transactions' },
} as const satisfies Parameters;

/** Keys that are read together, and how many of them have been written. */
interface Group {
  readonly keys: readonly Key[];
  written: number;
}

/**
 * Transactions that write one key, each key only once, or read all keys of a group (Jepsen's `long-fork`). A `txn` is either a
 * single `["w", key, 1]`, or `["r", key, null]` for each key of a group. Each read returns 1 or null.
 */
export const longFork: Workload = {
  name: 'long-fork',
  about: 'writes each key once and reads groups of keys; all reads must agree on the order of the writes',
  parameters: PARAMETERS,
  generator({ parameters }) {
    const { groups: count, 'group-size': size, reads } = parameters as ParameterValues<typeof PARAMETERS>;
    let keyCount = 0;
    const newGroup = (): Group => ({
      keys: Array.from({ length: size }, () => `x${keyCount++}`),
      written: 0,
    });
    const groups = Array.from({ length: count }, newGroup);
    return operations(({ random }) => {
      const slot = random.int(count);
      const group = groups[slot]!;
      if (random.chance(reads)) {
        const order = random.shuffle(group.keys);
        return { f: 'txn', value: order.map((key) => ['r', key, null]) };
      }
      const key = group.keys[group.written++];
      if (group.written === size) groups[slot] = newGroup();
      return { f: 'txn', value: [['w', key, 1]] };
    });
  },
  finale: readTouchedKeys,
  checkers: (options) => [...checkersFor('long-fork', options), stats()],
};
