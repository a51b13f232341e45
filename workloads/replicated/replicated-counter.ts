import { stats } from '../../checkers/any-run/stats.ts';
import { replicatedCounter as sums } from '../../checkers/replicated/counter.ts';
import { operations } from '../../src/core/generator/operations.ts';
import type { Parameters, ParameterValues } from '../../src/core/world/parameters.ts';
import { readEverywhere } from '../shared/final-reads.ts';
import type { Workload } from '../shared/workload.ts';
import { READS, STRONG_EVENTUAL, strongEventualCheckers } from './replicated.ts';

const PARAMETERS = {
  reads: READS,
  most: { type: 'integer', default: 100, min: 1, about: 'the largest increment or decrement' },
} as const satisfies Parameters;

/** One replicated counter, with `increment` and `decrement` by an amount, and `read`. See `replicatedObject` for the completions. */
export const replicatedCounter: Workload = {
  name: 'replicated-counter',
  about:
    'clients increment, decrement and read a replicated counter; replicas report the updates they delivered',
  parameters: PARAMETERS,
  generator({ functions, parameters }) {
    const { reads, most } = parameters as ParameterValues<typeof PARAMETERS>;
    const updates = functions.filter((f) => f !== 'read');
    return operations(({ random }) =>
      random.chance(reads)
        ? { f: 'read', value: null }
        : { f: random.pick(updates), value: random.between(1, most) },
    );
  },
  finale: (options) => readEverywhere(options, [{ f: 'read', value: null }]),
  checks: STRONG_EVENTUAL,
  checkers: (options) => [...strongEventualCheckers(options), sums(), stats()],
};
