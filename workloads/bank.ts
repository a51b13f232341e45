import { stats } from '../checkers/any-run/stats.ts';
import { operations } from '../src/core/generator/operations.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { checkersFor } from './guarantees/checkers-for.ts';
import { readEverywhere } from './shared/final-reads.ts';
import type { Workload } from './shared/workload.ts';

const PARAMETERS = {
  accounts: { type: 'integer', default: 8, min: 2, max: 10_000, about: 'accounts, numbered from 0' },
  'max-amount': { type: 'integer', default: 5, min: 1, about: 'the largest amount of a transfer' },
  reads: { type: 'probability', default: 0.5, about: 'share of reads among the operations' },
} as const satisfies Parameters;

/**
 * Transfers between accounts (Jepsen's `bank`). Account 0 starts with 100, and the others are empty.
 *
 * - `transfer` takes `{ from, to, amount }`, and fails with `insufficient` if the balance is too low.
 * - `read` returns all balances from one transaction, as an object. Accounts that never held money may be absent.
 */
export const bank: Workload = {
  name: 'bank',
  about: 'transfers money between accounts, and reads all balances in one transaction',
  parameters: PARAMETERS,
  generator({ parameters }) {
    const {
      accounts: count,
      'max-amount': maxAmount,
      reads,
    } = parameters as ParameterValues<typeof PARAMETERS>;
    return operations(({ random }) => {
      if (random.chance(reads)) return { f: 'read', value: null };
      const from = random.int(count);
      const to = (from + random.between(1, count - 1)) % count;
      return { f: 'transfer', value: { from, to, amount: random.between(1, maxAmount) } };
    });
  },
  finale: (options) => readEverywhere(options, [{ f: 'read', value: null }]),
  checkers: (options) => [...checkersFor('bank', options), stats()],
};
