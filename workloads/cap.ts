import { availability } from '../checkers/any-run/availability.ts';
import { stats } from '../checkers/any-run/stats.ts';
import type { Parameters } from '../src/core/world/parameters.ts';
import { checkersFor } from './guarantees/checkers-for.ts';
import { register } from './register.ts';
import { deadlineFor } from './shared/guarantees.ts';
import type { Workload, WorkloadOptions } from './shared/workload.ts';

const PARAMETERS = {
  reads: register.parameters.reads!,
  writes: register.parameters.writes!,
} as const satisfies Parameters;

/**
 * Reads and writes of one register, checked for the two properties of the CAP theorem (Gilbert and Lynch 2002): linearizability,
 * and availability on each side of a partition. A property that the system does not guarantee is only measured.
 */
export const cap: Workload = {
  name: 'cap',
  about: 'reads and writes one register, to measure consistency and availability on each side of a partition',
  parameters: PARAMETERS,
  generator: (options) => register.generator(singleRegisterOptions(options)),
  afterHealing: (options) => register.afterHealing?.(singleRegisterOptions(options)),
  finale: (options) => register.finale(singleRegisterOptions(options)),
  checkers: (options) => [
    ...checkersFor('cap', options),
    {
      ...availability({ demanded: deadlineFor(options, 'availability') !== undefined }),
      guarantees: ['availability'],
    },
    stats(),
  ],
};

function singleRegisterOptions(options: WorkloadOptions): WorkloadOptions {
  return {
    ...options,
    fixedRegisters: true,
    parameters: { ...options.parameters, keys: 1, cas: 0, deletes: 0 },
  };
}
