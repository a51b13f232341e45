import { stats } from '../checkers/any-run/stats.ts';
import { clockCondition } from '../checkers/clock-condition/clock-condition.ts';
import { operations } from '../src/core/generator/operations.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { readEverywhere } from './shared/final-reads.ts';
import { readShare } from './shared/read-share.ts';
import type { Workload } from './shared/workload.ts';

const PARAMETERS = {
  sends: { type: 'probability', default: 0.5, about: 'share of the events that send a message' },
  logs: {
    type: 'probability',
    default: 0.01,
    about: 'share of the operations that read a log; it falls after 1,000 operations',
  },
} as const satisfies Parameters;

/**
 * Events on nodes with logical clocks. At the end, every node's log is read.
 *
 * - `local` returns the timestamp of a local event.
 * - `send` takes a target node, and returns the timestamp of the send event.
 * - `log` returns the node's events so far, each as `[event, message, timestamp]`.
 */
export const events: Workload = {
  name: 'events',
  about: 'clients trigger local events and messages between nodes; each event gets a logical timestamp',
  parameters: PARAMETERS,
  generator({ nodes, parameters }) {
    const { sends, logs } = parameters as ParameterValues<typeof PARAMETERS>;
    let count = 0;
    return operations(({ random }) => {
      const node = random.pick(nodes);
      if (random.chance(readShare(logs, count++))) return { f: 'log', value: null, node };
      const others = nodes.filter((other) => other !== node);
      if (others.length > 0 && random.chance(sends)) return { f: 'send', value: random.pick(others), node };
      return { f: 'local', value: null, node };
    });
  },
  finale: (options) => readEverywhere(options, [{ f: 'log', value: null }]),
  checks: ['clock-condition', 'strong-clock-condition'],
  checkers: ({ guarantees }) => [
    clockCondition({ strong: guarantees.includes('strong-clock-condition') }),
    stats(),
  ],
};
