import { stats } from '../../checkers/any-run/stats.ts';
import { replicatedRegister as lastWriterWins } from '../../checkers/replicated/register.ts';
import { operations } from '../../src/core/generator/operations.ts';
import type { Parameters, ParameterValues } from '../../src/core/world/parameters.ts';
import { readEverywhere } from '../shared/final-reads.ts';
import type { Workload } from '../shared/workload.ts';
import { keysOf, READS, STRONG_EVENTUAL, strongEventualCheckers } from './replicated.ts';

const PARAMETERS = {
  reads: READS,
  keys: { type: 'integer', default: 3, min: 1, max: 10_000, about: 'registers; fewer means more contention' },
} as const satisfies Parameters;

/** Keyed replicated registers, with `write` of a unique value, and `read`. See `replicatedObject` for the completions. */
export const replicatedRegister: Workload = {
  name: 'replicated-register',
  about: 'clients write unique values to a few replicated registers and read them; the last writer wins',
  parameters: PARAMETERS,
  generator({ parameters }) {
    const { reads, keys } = parameters as ParameterValues<typeof PARAMETERS>;
    let written = 0;
    return operations(({ random }) => {
      const key = random.pick(keysOf(keys));
      return random.chance(reads) ? { f: 'read', key, value: null } : { f: 'write', key, value: ++written };
    });
  },
  finale(options) {
    const { keys } = options.parameters as ParameterValues<typeof PARAMETERS>;
    return readEverywhere(
      options,
      keysOf(keys).map((key) => ({ f: 'read', key, value: null })),
    );
  },
  checks: STRONG_EVENTUAL,
  checkers: (options) => [...strongEventualCheckers(options), lastWriterWins(), stats()],
};
