import type { System } from '../../../core/world/system.ts';
import { floodingDeployment } from '../shared/broadcast/deployment.ts';
import { FLOODING_PARAMETERS } from '../shared/broadcast/parameters.ts';
import { CausalOrder } from './causal-order.ts';

/** Reliable broadcast with dependency vectors. */
export const causalBroadcast: System = {
  name: 'causal-broadcast',
  about: 'reliable broadcast that delivers a message after its causal predecessors',
  lecture: 'broadcast',
  how: [
    'Each message carries a vector clock, which counts the messages from each node that the sender had delivered. The receiver holds the message back until it has delivered at least as many messages from every node.',
    'Concurrent messages may be delivered in different orders.',
  ],
  sources: [
    'Birman, Schiper and Stephenson, Lightweight Causal and Atomic Group Multicast, TOCS 1991',
    'Cachin, Guerraoui and Rodrigues, Reliable and Secure Distributed Programming, 2011, §3.9',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['causal-broadcast'],
    liveness: [
      { property: 'progress', given: 'a node is up' },
      {
        property: 'delivery',
        given:
          'a live node can intermittently reach another live node that has the message and its causal predecessors',
      },
    ],
  },
  bugs: {
    'deliveries-left-out': {
      about:
        "a message's dependencies omit the messages that its sender delivered, so a reply can be delivered before the message that it answers",
      workload: 'broadcast',
      nemeses: ['packet'],
    },
    'strict-comparison': {
      about:
        'vector clocks are compared with < instead of ≤, so a message waits for more than its dependencies, possibly forever',
      workload: 'broadcast',
      nemeses: ['packet'],
    },
  },
  serves: { broadcast: ['broadcast', 'log'] },
  parameters: FLOODING_PARAMETERS,
  deploy: (options) =>
    floodingDeployment(options, { relay: true, order: (self) => new CausalOrder(self, options.bugs) }),
};
