import { stats } from '../../checkers/any-run/stats.ts';
import { replicatedSet as addWins } from '../../checkers/replicated/set.ts';
import { operations } from '../../src/core/generator/operations.ts';
import type { Parameters, ParameterValues } from '../../src/core/world/parameters.ts';
import { readEverywhere } from '../shared/final-reads.ts';
import { readShare } from '../shared/read-share.ts';
import type { Workload } from '../shared/workload.ts';
import { READS, STRONG_EVENTUAL, strongEventualCheckers } from './replicated.ts';

const PARAMETERS = {
  reads: READS,
  removes: {
    type: 'probability',
    default: 0.5,
    about: 'share of removals among the updates, if the system supports them',
  },
  elements: {
    type: 'integer',
    default: 5,
    min: 1,
    max: 10_000,
    about: 'elements that are added and removed; fewer means more contention',
  },
} as const satisfies Parameters;

/**
 * One replicated set. `add` and `remove` take an element, and `read` returns a sorted array. If the system has no `remove`,
 * each element is added only once. See `replicatedObject` for the completions.
 */
export const replicatedSet: Workload = {
  name: 'replicated-set',
  about:
    'clients repeatedly add and remove a few elements of a replicated set; an add wins over a concurrent remove',
  parameters: PARAMETERS,
  generator({ functions, parameters }) {
    const { reads, removes, elements } = parameters as ParameterValues<typeof PARAMETERS>;
    let added = 0;
    return operations(({ random }) => {
      if (random.chance(readShare(reads, added))) return { f: 'read', value: null };
      if (!functions.includes('remove')) return { f: 'add', value: ++added };
      return { f: random.chance(removes) ? 'remove' : 'add', value: random.between(1, elements) };
    });
  },
  finale: (options) => readEverywhere(options, [{ f: 'read', value: null }]),
  checks: STRONG_EVENTUAL,
  checkers: (options) => [...strongEventualCheckers(options), addWins(), stats()],
};
