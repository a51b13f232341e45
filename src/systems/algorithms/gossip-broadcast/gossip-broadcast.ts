import { MILLISECOND } from '../../../core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../../../core/world/parameters.ts';
import type { System } from '../../../core/world/system.ts';
import { BroadcastNode } from '../shared/broadcast/broadcast-node.ts';
import type { Payload } from '../shared/broadcast/message.ts';
import { UNORDERED } from '../shared/broadcast/order.ts';
import { requestClient } from '../shared/request-client.ts';
import { Gossip } from './gossip.ts';

const PARAMETERS = {
  fanout: {
    type: 'integer',
    default: 2,
    min: 1,
    max: 10_000,
    about: 'nodes to which each node forwards a new message',
  },
  interval: {
    type: 'duration',
    default: 200 * MILLISECOND,
    about: "interval between a node's anti-entropy rounds with a peer",
  },
} as const satisfies Parameters;

/** Reliable broadcast by epidemic dissemination. */
export const gossipBroadcast: System = {
  name: 'gossip-broadcast',
  about:
    'epidemic broadcast: each node forwards new messages to a few peers, and periodically runs anti-entropy with one',
  lecture: 'broadcast',
  how: [
    'A node that receives a message for the first time forwards it to a few random peers. The message reaches nearly all nodes in a few rounds, the nodes share the cost evenly, and no acknowledgements are needed.',
    'To reach the remaining nodes, each node periodically compares its messages with a peer, and the two exchange the missing ones. This anti-entropy continues until all nodes have the same messages.',
  ],
  sources: [
    'Demers et al., Epidemic Algorithms for Replicated Database Maintenance, PODC 1987',
    'Cachin, Guerraoui and Rodrigues, Reliable and Secure Distributed Programming, 2011, §3.8',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['reliable-broadcast'],
    liveness: [
      { property: 'progress', given: 'a node is up' },
      {
        property: 'delivery',
        given: 'all nodes can communicate; delivery then has probability 1, and takes about log n rounds',
      },
    ],
  },
  bugs: {
    'no-anti-entropy': {
      about: 'there is no anti-entropy, so a node that the gossip misses never receives the message',
      workload: 'broadcast',
      nemeses: ['partition'],
    },
    'no-relay': {
      about: 'a node gossips only its own broadcasts, so they are lost when it crashes',
      workload: 'broadcast',
      nemeses: ['kill:restart=no'],
    },
    'no-dedupe': {
      about: 'a message that arrives from two peers is delivered twice',
      workload: 'broadcast',
      nemeses: ['packet'],
    },
  },
  serves: { broadcast: ['broadcast', 'log'] },
  parameters: PARAMETERS,
  deploy({ bugs, parameters }) {
    const { fanout, interval } = parameters as ParameterValues<typeof PARAMETERS>;
    return {
      program: (context) =>
        new BroadcastNode(context, {
          bugs,
          order: UNORDERED,
          spread: (host) => new Gossip<Payload>(host, { bugs, fanout }),
          answer: 'at-once',
          tick: interval,
        }),
      client: requestClient,
    };
  },
};
