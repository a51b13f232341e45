import type { System } from '../../../core/world/system.ts';
import { floodingDeployment } from '../shared/broadcast/deployment.ts';
import { FLOODING_PARAMETERS } from '../shared/broadcast/parameters.ts';
import { LamportOrder } from './lamport-order.ts';

/** Total-order broadcast without a leader. It blocks while any node is down. */
export const lamportTotalOrderBroadcast: System = {
  name: 'lamport-total-order-broadcast',
  about:
    'total-order broadcast with Lamport clocks: a message is delivered once every node has passed its timestamp',
  lecture: 'broadcast',
  how: [
    "Every message carries its sender's Lamport timestamp. Messages are delivered in timestamp order, and the sender's name breaks ties.",
    'A node delivers the earliest pending message once it has received an equal or higher timestamp from every node. Links are FIFO, so no earlier message can arrive after that. An idle node sends its clock periodically.',
    'One crashed node therefore blocks all the others. To continue without it, they would have to agree that it has crashed, which requires consensus.',
    'It runs on reliable FIFO broadcast, so that all nodes receive the same messages from a node that crashes. A client gets its response when its own node has delivered the message.',
  ],
  sources: ['Lamport, Time, Clocks, and the Ordering of Events in a Distributed System, CACM 1978'],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['fifo-total-order-broadcast'],
    liveness: [
      { property: 'progress', given: 'every node is up', tolerates: 0 },
      {
        property: 'delivery',
        given: 'every node is up (one permanent crash blocks all nodes)',
        tolerates: 0,
      },
    ],
  },
  bugs: {
    'ties-not-broken': {
      about: 'messages with the same timestamp are delivered in order of arrival',
      workload: 'broadcast',
      nemeses: ['packet'],
    },
    'does-not-wait': {
      about:
        'the earliest received message is delivered immediately, although an earlier message may still be in flight',
      workload: 'broadcast',
      nemeses: ['packet'],
    },
  },
  serves: { broadcast: ['broadcast', 'log'] },
  parameters: FLOODING_PARAMETERS,
  deploy: (options) =>
    floodingDeployment(options, {
      relay: true,
      order: (self, peers) => new LamportOrder(self, peers, options.bugs),
      answer: 'at-delivery',
    }),
};
