import { stats } from '../checkers/any-run/stats.ts';
import { broadcast as delivering } from '../checkers/broadcast/broadcast.ts';
import { BROADCAST_LEVELS } from '../checkers/broadcast/levels.ts';
import { operations } from '../src/core/generator/operations.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { readEverywhere } from './shared/final-reads.ts';
import { splitSafetyAndLiveness } from './shared/guarantees.ts';
import { readShare } from './shared/read-share.ts';
import type { Workload } from './shared/workload.ts';

const PARAMETERS = {
  logs: {
    type: 'probability',
    default: 0.01,
    about:
      "share of operations that read a node's log, in case the node crashes later; it falls after 1,000 messages",
  },
} as const satisfies Parameters;

/**
 * Every node broadcasts messages. At the end, every node's log is read.
 *
 * - `broadcast` takes a unique message.
 * - `log` returns the node's broadcasts and deliveries in local order, as `["broadcast", m]` and `["deliver", m]`.
 */
export const broadcast: Workload = {
  name: 'broadcast',
  about: 'nodes broadcast unique messages, and finally report the order in which they delivered them',
  parameters: PARAMETERS,
  generator({ parameters }) {
    const { logs } = parameters as ParameterValues<typeof PARAMETERS>;
    let sent = 0;
    return operations(({ random }) =>
      random.chance(readShare(logs, sent)) ? { f: 'log', value: null } : { f: 'broadcast', value: ++sent },
    );
  },
  finale: (options) => readEverywhere(options, [{ f: 'log', value: null }]),
  checks: [...BROADCAST_LEVELS.map((level) => `${level}-broadcast` as const), 'delivery'],
  checkers(options) {
    const levels = BROADCAST_LEVELS.filter((level) => options.guarantees.includes(`${level}-broadcast`));
    const levelCheckers = levels.flatMap((level) =>
      splitSafetyAndLiveness(options, 'delivery', (deadline) => delivering({ level, deadline })),
    );
    return [...levelCheckers, stats()];
  },
};
