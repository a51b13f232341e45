import { UsageError } from '../../../core/errors/usage-error.ts';
import {
  MESSAGE_WORLDS,
  type MessageBody,
  type MessageDeployment,
} from '../../../core/world/message-deployment.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../../../core/world/parameters.ts';
import type { DeployOptions, Guarantee, System } from '../../../core/world/system.ts';
import { MaelstromClient } from './client.ts';
import { wordsOf } from './command.ts';
import { programAt } from './program.ts';
import { services } from './services.ts';
import { TOPOLOGIES, topologyOf } from './topology.ts';
import { MAELSTROM_WORKLOADS, type MaelstromName, type MaelstromWorkload } from './workloads.ts';

const BY_WORKLOAD = 'by-workload';

const PARAMETERS = {
  bin: { type: 'text', default: '', about: 'the executable that implements a node' },
  args: { type: 'text', default: '', about: 'arguments for the executable; quote those that contain spaces' },
  messages: {
    type: 'choice',
    of: [BY_WORKLOAD, ...Object.keys(MAELSTROM_WORKLOADS)],
    default: BY_WORKLOAD,
    about:
      "the Maelstrom workload that the program implements; default: the first that maps to the test's workload",
  },
  topology: {
    type: 'choice',
    of: TOPOLOGIES,
    default: 'grid',
    about: 'the topology that is offered to the nodes of a broadcast',
  },
  latency: {
    type: 'duration',
    default: 0,
    about: 'mean latency of messages between nodes',
  },
  'latency-dist': {
    type: 'choice',
    of: ['constant', 'uniform', 'exponential'],
    default: 'constant',
    about: 'distribution of the latency; unless it is constant, messages can be reordered',
  },
  consistency: {
    type: 'choice',
    of: [
      'strict-serializable',
      'serializable',
      'repeatable-read',
      'snapshot-isolation',
      'causal',
      'read-committed',
      'read-uncommitted',
    ],
    default: 'strict-serializable',
    about: 'the consistency model that transactions must satisfy',
  },
  availability: {
    type: 'choice',
    of: ['any', 'total'],
    default: 'any',
    about: 'total: every request to a live node must succeed, even under network faults',
  },
  journal: {
    type: 'boolean',
    default: false,
    about: "whether to record all messages in messages.jsonl in the run's directory",
  },
} as const satisfies Parameters;

type Settings = ParameterValues<typeof PARAMETERS>;

/** The Maelstrom workload whose messages implement a Momus workload. */
function maelstromWorkloadOf({ messages }: Settings, workload: string): MaelstromName {
  if (messages !== BY_WORKLOAD) return messages as MaelstromName;
  const match = Object.entries(MAELSTROM_WORKLOADS).find(([, dialect]) => dialect.workload === workload);
  return (match?.[0] ?? 'lin-kv') as MaelstromName;
}

/** Programs in any language that speak Maelstrom's protocol. */
export const maelstrom: System = {
  name: 'maelstrom',
  about:
    "nodes in any language that speak Maelstrom's protocol: messages as lines of JSON on stdin and stdout",
  lecture: 'case studies',
  how: [
    'Each node is a separate process, and Momus routes all messages between the nodes. It can therefore partition the network, delay, drop, duplicate and reorder messages, and kill, pause and restart nodes, all without root.',
    "Maelstrom's workloads map to Momus's workloads: broadcast is checked as a set that must converge on all nodes, and lin-kv as one register per key. momus maelstrom test takes Maelstrom's own flags.",
    'The services lin-kv, seq-kv, lww-kv and lin-tso behave as they do in Maelstrom. Each service is colocated with a node that the seed selects, so a partition that cuts off that node cuts off the service too.',
  ],
  sources: [
    'Kingsbury, Maelstrom: a workbench for learning distributed systems, github.com/jepsen-io/maelstrom',
  ],
  assumes: { network: 'arbitrary', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['eventual', 'linearizable', 'strict-serializable'], liveness: [] },
  promises(parameters, workload) {
    const settings = parameters as Settings;
    return (
      MAELSTROM_WORKLOADS[maelstromWorkloadOf(settings, workload)].promises ??
      [settings.consistency].filter(isGuarantee)
    );
  },
  promisesInTime: (parameters) =>
    (parameters as Settings).availability === 'total'
      ? [{ property: 'availability', given: 'at any time' }]
      : [],
  bugs: {},
  tries: [
    ['--param bin=./my-node --workload set --nemesis partition', 'the broadcast workload of Maelstrom'],
  ],
  serves: servedWorkloads(),
  parameters: PARAMETERS,
  worlds: MESSAGE_WORLDS,
  firstNode: 0,
  deploy,
};

/** Whether a consistency level is a guarantee to check. `read-uncommitted` is not, because it is the default model for transactions. */
function isGuarantee(consistency: string): consistency is Guarantee {
  return consistency !== 'read-uncommitted';
}

function servedWorkloads(): Record<string, readonly string[]> {
  return Object.fromEntries(
    Object.values(MAELSTROM_WORKLOADS).map(({ workload, functions }) => [workload, Object.keys(functions)]),
  );
}

function deploy({ workload, parameters }: DeployOptions): MessageDeployment {
  const settings = parameters as Settings;
  const messages = maelstromWorkloadOf(settings, workload);
  const dialect: MaelstromWorkload = MAELSTROM_WORKLOADS[messages];
  if (workload !== dialect.workload)
    throw new UsageError(
      `maelstrom: --param messages=${messages} requires --workload ${dialect.workload}, not ${workload}`,
    );
  return {
    requires: [],
    nodes: { default: 5, min: 1, max: 100 },
    defaults: { settle: settleTimeOf(dialect) },
    startsWithin: 10 * SECOND,
    processes: () => [{ name: 'node', command: [programAt(settings.bin), ...wordsOf(settings.args)] }],
    greetings({ id }, nodes) {
      const names = nodes.map((node) => node.id);
      const init: MessageBody = { type: 'init', node_id: id, node_ids: names };
      if (messages !== 'broadcast') return [init];
      return [init, { type: 'topology', topology: topologyOf(settings.topology as 'grid', names) }];
    },
    delay: { mean: settings.latency, distribution: settings['latency-dist'] as 'constant' },
    journal: settings.journal,
    services,
    newClient: (context) => new MaelstromClient(context, dialect.functions),
  };
}

/**
 * Returns the time to wait before the final reads. Eventually consistent workloads get 10 s, as in Maelstrom. Other
 * workloads need at most enough time to elect a leader.
 */
function settleTimeOf({ workload, promises }: MaelstromWorkload): Nanos {
  if (promises?.some((promise) => promise === 'eventual')) return 10 * SECOND;
  return workload === 'echo' || workload === 'unique-ids' ? 0 : 5 * SECOND;
}
