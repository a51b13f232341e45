import { stats } from '../checkers/any-run/stats.ts';
import { operations } from '../src/core/generator/operations.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { checkersFor } from './guarantees/checkers-for.ts';
import { readEverywhere } from './shared/final-reads.ts';
import type { Workload } from './shared/workload.ts';

const PARAMETERS = {
  reads: { type: 'probability', default: 0.5, about: 'share of reads among the operations' },
  decrements: { type: 'probability', default: 0, about: 'share of adds with a negative amount' },
  'max-amount': { type: 'integer', default: 5, min: 1, about: 'the largest amount of an add' },
} as const satisfies Parameters;

/** One counter, initially 0 (Jepsen's `counter`, Maelstrom's `pn-counter`). `add` takes an amount, and `read` returns the sum. */
export const counter: Workload = {
  name: 'counter',
  about: 'adds to a counter and reads it, with a final read on every node',
  parameters: PARAMETERS,
  generator({ parameters }) {
    const { reads, decrements, 'max-amount': maxAmount } = parameters as ParameterValues<typeof PARAMETERS>;
    return operations(({ random, wanted }) => {
      if (wanted ? wanted === 'read' && reads > 0 : random.chance(reads)) return { f: 'read', value: null };
      const amount = random.between(1, maxAmount);
      return { f: 'add', value: decrements > 0 && random.chance(decrements) ? -amount : amount };
    });
  },
  finale: (options) => readEverywhere(options, [{ f: 'read', value: null }]),
  checkers: (options) => [...checkersFor('counter', options), stats()],
};
