import { stats } from '../checkers/any-run/stats.ts';
import type { Key } from '../histories/op.ts';
import { operations } from '../src/core/generator/operations.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { checkersFor, claimsConvergence } from './guarantees/checkers-for.ts';
import { ActiveKeys, readTouchedKeys } from './shared/active-keys.ts';
import type { Workload } from './shared/workload.ts';

const PARAMETERS = {
  keys: {
    type: 'integer',
    default: 3,
    min: 1,
    max: 10_000,
    about: 'registers in use at a time; fewer means more contention',
  },
  'max-writes': {
    type: 'integer',
    default: 32,
    min: 1,
    about: 'writes to a register before it is retired',
  },
  'max-length': {
    type: 'integer',
    default: 4,
    min: 1,
    max: 1_000,
    about: 'maximum micro-operations per transaction',
  },
  reads: { type: 'probability', default: 0.5, about: 'share of reads among the micro-operations' },
} as const satisfies Parameters;

const FEW_WRITES = 4;

/** A step of a transaction. It reads a register (the result replaces the null), or writes a value that is new to the register. */
type MicroOperation = readonly ['r', Key, null] | readonly ['w', Key, number];

/** Transactions over registers (Elle's and Maelstrom's `rw-register`). The value of a `txn` is an array of micro-operations. */
export const rwRegister: Workload = {
  name: 'rw-register',
  about: 'transactions that read registers and write unique values to them',
  parameters: PARAMETERS,
  shapes: { keys: [3, 8], 'max-writes': [8, 32], 'max-length': [2, 4, 8, 32] },
  generator(options) {
    const values = options.parameters as ParameterValues<typeof PARAMETERS>;
    // Only a register's last writes decide whether it converges, so every other slot retires its registers early.
    const fewWrites = claimsConvergence(options)
      ? Math.min(FEW_WRITES, values['max-writes'])
      : values['max-writes'];
    const keys = new ActiveKeys(values.keys, (slot) => (slot % 2 === 0 ? fewWrites : values['max-writes']));
    return operations(({ random }) => {
      const length = random.between(1, values['max-length']);
      const value = Array.from({ length }, (): MicroOperation => {
        const slot = random.int(values.keys);
        return random.chance(values.reads) ? ['r', keys.key(slot), null] : ['w', ...keys.write(slot)];
      });
      return { f: 'txn', value };
    });
  },
  finale: readTouchedKeys,
  checkers: (options) => [...checkersFor('rw-register', options), stats()],
};
