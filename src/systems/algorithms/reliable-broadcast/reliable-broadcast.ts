import type { System } from '../../../core/world/system.ts';
import { floodingDeployment } from '../shared/broadcast/deployment.ts';
import { UNORDERED } from '../shared/broadcast/order.ts';
import { FLOODING_PARAMETERS } from '../shared/broadcast/parameters.ts';

/** Eager reliable broadcast: best-effort broadcast in which every node relays each new message. */
export const reliableBroadcast: System = {
  name: 'reliable-broadcast',
  about: 'eager reliable broadcast: each node forwards every new message to all other nodes',
  lecture: 'broadcast',
  how: [
    'A node that receives a message for the first time delivers it and forwards it to all other nodes. If one live node has the message, all nodes therefore receive it, even if the sender has crashed.',
    'With n nodes, each broadcast takes n² messages, plus acknowledgements.',
  ],
  sources: [
    'Cachin, Guerraoui and Rodrigues, Reliable and Secure Distributed Programming, 2011, §3.3',
    'Hadzilacos and Toueg, A Modular Approach to Fault-Tolerant Broadcasts and Related Problems, 1994',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['reliable-broadcast'],
    liveness: [
      { property: 'progress', given: 'a node is up' },
      {
        property: 'delivery',
        given: 'a live node can intermittently reach another live node that has the message',
      },
    ],
  },
  bugs: {
    'no-relay': {
      about:
        'nodes do not forward messages, so only some nodes receive a message if its sender crashes during the broadcast',
      workload: 'broadcast',
      nemeses: ['kill:restart=no', 'partition:interval=500ms'],
    },
    'no-retry': {
      about:
        'each message is sent only once over each link, so a node that was unreachable at that time never receives it',
      workload: 'broadcast',
      nemeses: ['partition'],
    },
    'no-dedupe': {
      about: 'every copy of a message is delivered, including the copies that other nodes forward',
      workload: 'broadcast',
      nemeses: ['packet'],
    },
  },
  serves: { broadcast: ['broadcast', 'log'] },
  parameters: FLOODING_PARAMETERS,
  deploy: (options) =>
    // Without relaying, this is only best-effort broadcast.
    floodingDeployment(options, { relay: !options.bugs.has('no-relay'), order: () => UNORDERED }),
};
