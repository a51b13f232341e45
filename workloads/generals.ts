import { stats } from '../checkers/any-run/stats.ts';
import { byzantineAgreement } from '../checkers/generals/byzantine-agreement.ts';
import { operations } from '../src/core/generator/operations.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { readEverywhere } from './shared/final-reads.ts';
import { deadlineFor } from './shared/guarantees.ts';
import type { Workload } from './shared/workload.ts';

const PARAMETERS = {
  attacks: { type: 'probability', default: 0.7, about: 'share of attack orders among the orders' },
} as const satisfies Parameters;

/**
 * The Byzantine generals problem: all loyal generals must reach the same decision on each order.
 *
 * - `command` has a general give the order `attack` or `retreat`, and returns `{ council, decision }`.
 * - `log`, the final read on each node, returns the node's decisions, each as `[council, decision]`.
 */
export const generals: Workload = {
  name: 'generals',
  about:
    'the generals take turns ordering an attack or a retreat; all loyal generals must agree on each order',
  parameters: PARAMETERS,
  generator({ parameters }) {
    const { attacks } = parameters as ParameterValues<typeof PARAMETERS>;
    return operations(({ random }) => ({
      f: 'command',
      value: random.chance(attacks) ? 'attack' : 'retreat',
    }));
  },
  finale: (options) => readEverywhere(options, [{ f: 'log', value: null }]),
  checks: ['byzantine-agreement', 'termination'],
  checkers: (options) => [byzantineAgreement(deadlineFor(options, 'termination')), stats()],
};
