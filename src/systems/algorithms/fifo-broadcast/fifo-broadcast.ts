import type { System } from '../../../core/world/system.ts';
import { floodingDeployment } from '../shared/broadcast/deployment.ts';
import { FifoOrder } from '../shared/broadcast/fifo-order.ts';
import { FLOODING_PARAMETERS } from '../shared/broadcast/parameters.ts';

/** Reliable broadcast with sequence numbers. */
export const fifoBroadcast: System = {
  name: 'fifo-broadcast',
  about: "reliable broadcast that delivers each sender's messages in the order in which they were sent",
  lecture: 'broadcast',
  how: [
    'Each sender gives its messages sequence numbers. A node holds a message back until it has delivered all earlier messages from the same sender.',
    'Sequence numbers and deliveries are stored on disk, so a restarted node continues counting where it stopped.',
  ],
  sources: [
    'Hadzilacos and Toueg, A Modular Approach to Fault-Tolerant Broadcasts and Related Problems, 1994',
    'Cachin, Guerraoui and Rodrigues, Reliable and Secure Distributed Programming, 2011, §3.9',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['fifo-broadcast'],
    liveness: [
      { property: 'progress', given: 'a node is up' },
      {
        property: 'delivery',
        given:
          'a live node can intermittently reach another live node that has the message and its predecessors',
      },
    ],
  },
  bugs: {
    'no-hold-back': {
      about:
        'messages are delivered on arrival, even if they have overtaken an earlier message from the same sender',
      workload: 'broadcast',
      nemeses: ['packet'],
    },
    'sequence-reset': {
      about: 'a restarted node numbers its messages from 1 again, so the other nodes drop them as duplicates',
      workload: 'broadcast',
      nemeses: ['kill'],
    },
  },
  serves: { broadcast: ['broadcast', 'log'] },
  parameters: FLOODING_PARAMETERS,
  deploy: (options) => floodingDeployment(options, { relay: true, order: () => new FifoOrder(options.bugs) }),
};
