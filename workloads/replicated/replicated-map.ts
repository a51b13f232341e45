import { stats } from '../../checkers/any-run/stats.ts';
import { replicatedMap as multiValue } from '../../checkers/replicated/set.ts';
import { operations } from '../../src/core/generator/operations.ts';
import type { Parameters, ParameterValues } from '../../src/core/world/parameters.ts';
import { readEverywhere } from '../shared/final-reads.ts';
import type { Workload } from '../shared/workload.ts';
import { keysOf, READS, STRONG_EVENTUAL, strongEventualCheckers } from './replicated.ts';

const PARAMETERS = {
  reads: READS,
  deletes: { type: 'probability', default: 0.3, about: 'share of deletions among the updates' },
  keys: {
    type: 'integer',
    default: 3,
    min: 1,
    max: 10_000,
    about: 'keys of the map; fewer means more contention',
  },
} as const satisfies Parameters;

/**
 * A replicated multi-value map. `put` replaces a key's values with a unique value, and `delete` removes them. `read` returns
 * them as a sorted array, which has several values after concurrent puts. See `replicatedObject` for the completions.
 */
export const replicatedMap: Workload = {
  name: 'replicated-map',
  about: 'clients put, delete and read unique values in a replicated map; concurrent values are all kept',
  parameters: PARAMETERS,
  generator({ parameters }) {
    const { reads, deletes, keys } = parameters as ParameterValues<typeof PARAMETERS>;
    let written = 0;
    return operations(({ random }) => {
      const key = random.pick(keysOf(keys));
      if (random.chance(reads)) return { f: 'read', key, value: null };
      return random.chance(deletes) ? { f: 'delete', key, value: null } : { f: 'put', key, value: ++written };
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
  checkers: (options) => [...strongEventualCheckers(options), multiValue(), stats()],
};
