import { stats } from '../checkers/any-run/stats.ts';
import { clock as clockChecker } from '../checkers/clock/clock.ts';
import { synchronization } from '../checkers/clock/synchronization.ts';
import { operations } from '../src/core/generator/operations.ts';
import { MILLISECOND, SECOND } from '../src/core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { readEverywhere } from './shared/final-reads.ts';
import { deadlineFor } from './shared/guarantees.ts';
import type { Workload } from './shared/workload.ts';

const PARAMETERS = {
  stopwatches: {
    type: 'probability',
    default: 0.2,
    about: 'share of the operations that measure elapsed time',
  },
} as const satisfies Parameters;

/**
 * Queries the nodes' clocks. At the end, each clock is read.
 *
 * - `read` returns `{ time, error, life, steps }`; see the `clock` checker.
 * - `elapsed` takes a time to wait, and returns the duration that the node measured. Both are in ns.
 */
export const clock: Workload = {
  name: 'clock',
  about: "clients read the nodes' clocks, and ask the nodes to measure durations",
  parameters: PARAMETERS,
  generator({ parameters }) {
    const { stopwatches } = parameters as ParameterValues<typeof PARAMETERS>;
    return operations(({ random }) =>
      random.chance(stopwatches)
        ? { f: 'elapsed', value: random.between(20 * MILLISECOND, SECOND) }
        : { f: 'read', value: null },
    );
  },
  finale: (options) => readEverywhere(options, [{ f: 'read', value: null }]),
  checks: ['clock-bound', 'synchronization'],
  checkers(options) {
    const deadline = deadlineFor(options, 'synchronization');
    return [clockChecker(), ...(deadline === undefined ? [] : [synchronization(deadline)]), stats()];
  },
};
