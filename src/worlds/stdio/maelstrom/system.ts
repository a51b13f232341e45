import { UsageError } from '../../../core/errors/usage-error.ts';
import type { MessageBody, MessageDeployment } from '../../../core/world/message-deployment.ts';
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
  bin: { type: 'text', default: '', about: 'the program of a node: a file that can be run' },
  args: { type: 'text', default: '', about: 'its arguments; what has spaces stands in quotes' },
  messages: {
    type: 'choice',
    of: [BY_WORKLOAD, ...Object.keys(MAELSTROM_WORKLOADS)],
    default: BY_WORKLOAD,
    about: "which of Maelstrom's workloads it serves; else the first that is judged by the test's",
  },
  topology: {
    type: 'choice',
    of: TOPOLOGIES,
    default: 'grid',
    about: 'the neighbours that each node of a broadcast gets',
  },
  latency: {
    type: 'duration',
    default: 0,
    about: 'how long a message between nodes is under way, on the average',
  },
  'latency-dist': {
    type: 'choice',
    of: ['constant', 'uniform', 'exponential'],
    default: 'constant',
    about: 'how that varies; messages overtake each other where it does',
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
    about: 'what its transactions must keep',
  },
  availability: {
    type: 'choice',
    of: ['any', 'total'],
    default: 'any',
    about: 'total: every request to a node that lives must succeed, whatever the network does',
  },
  journal: {
    type: 'boolean',
    default: false,
    about: 'whether all messages are kept, in messages.jsonl in the folder of the run',
  },
} as const satisfies Parameters;

type Settings = ParameterValues<typeof PARAMETERS>;

/** The Maelstrom workload whose messages implement a Momus workload. */
function messagesOf({ messages }: Settings, workload: string): MaelstromName {
  if (messages !== BY_WORKLOAD) return messages as MaelstromName;
  const fitting = Object.entries(MAELSTROM_WORKLOADS).find(([, dialect]) => dialect.workload === workload);
  return (fitting?.[0] ?? 'lin-kv') as MaelstromName;
}

/** Programs in any language that speak Maelstrom's protocol. */
export const maelstrom: System = {
  name: 'maelstrom',
  about:
    "nodes in any language that speak Maelstrom's protocol: messages as lines of JSON on stdin and stdout",
  lecture: 'case studies',
  how: [
    'Each node is a process of its own; Momus carries the lines from one to the other, and is the only network that they have. So it can cut, delay, lose, double and reorder what they say, kill, pause and start them, without being root.',
    "Maelstrom's workloads are ours by other names: a broadcast is a set that must come to be the same everywhere, lin-kv is keyed registers. momus maelstrom test takes Maelstrom's own flags.",
    'The services lin-kv, seq-kv, lww-kv and lin-tso answer as they do in Maelstrom. Each stands beside one of the nodes, drawn from the seed, so a partition that cuts off that node cuts off the service too.',
  ],
  sources: [
    'Kingsbury, Maelstrom: a workbench for learning distributed systems, github.com/jepsen-io/maelstrom',
  ],
  assumes: { network: 'arbitrary', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['eventual', 'linearizable', 'strict-serializable'], liveness: [] },
  promises(parameters, workload) {
    const settings = parameters as Settings;
    return (
      MAELSTROM_WORKLOADS[messagesOf(settings, workload)].promises ??
      [settings.consistency].filter(isGuarantee)
    );
  },
  promisesInTime: (parameters) =>
    (parameters as Settings).availability === 'total'
      ? [{ property: 'availability', given: 'at any time' }]
      : [],
  bugs: {},
  tries: [
    ['--param bin=./my-node --workload set --nemesis partition', 'a broadcast in the messages of Maelstrom'],
  ],
  serves: served(),
  parameters: PARAMETERS,
  worlds: ['stdio', 'virtual'],
  firstNode: 0,
  deploy,
};

/** Whether a consistency level is a guarantee to check. `read-uncommitted` is not, because it is the default model for transactions. */
function isGuarantee(consistency: string): consistency is Guarantee {
  return consistency !== 'read-uncommitted';
}

function served(): Record<string, readonly string[]> {
  return Object.fromEntries(
    Object.values(MAELSTROM_WORKLOADS).map(({ workload, functions }) => [workload, Object.keys(functions)]),
  );
}

function deploy({ workload, parameters }: DeployOptions): MessageDeployment {
  const settings = parameters as Settings;
  const messages = messagesOf(settings, workload);
  const dialect: MaelstromWorkload = MAELSTROM_WORKLOADS[messages];
  if (workload !== dialect.workload)
    throw new UsageError(
      `maelstrom: --param messages=${messages} goes with --workload ${dialect.workload}, not with ${workload}`,
    );
  return {
    requires: [],
    nodes: { default: 5, min: 1, max: 100 },
    defaults: { settle: settleOf(dialect) },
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

/** The settle time. Eventually consistent workloads get as long as in Maelstrom. The others need at most time to elect a leader. */
function settleOf({ workload, promises }: MaelstromWorkload): Nanos {
  if (promises?.some((promise) => promise === 'eventual')) return 10 * SECOND;
  return workload === 'echo' || workload === 'unique-ids' ? 0 : 5 * SECOND;
}
