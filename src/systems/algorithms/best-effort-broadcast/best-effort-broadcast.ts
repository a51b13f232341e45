import type { System } from '../../../core/world/system.ts';
import { floodingDeployment } from '../shared/broadcast/deployment.ts';
import { UNORDERED } from '../shared/broadcast/order.ts';
import { FLOODING_PARAMETERS } from '../shared/broadcast/parameters.ts';

/** The weakest broadcast: only the sender retransmits its message, and no other node relays it. */
export const bestEffortBroadcast: System = {
  name: 'best-effort-broadcast',
  about: 'the sender retransmits a message to each node until that node acknowledges it',
  lecture: 'broadcast',
  how: [
    'Retransmitting unacknowledged messages and dropping duplicates turns a lossy link into a reliable link (stubborn links, then perfect links).',
    'If the sender crashes during a broadcast, only some nodes may receive the message. Best-effort broadcast allows that. A restarted node recovers its state from disk.',
  ],
  sources: [
    'Cachin, Guerraoui and Rodrigues, Reliable and Secure Distributed Programming, 2011, §3.2 and §3.6',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['best-effort-broadcast'],
    liveness: [
      { property: 'progress', given: 'a node is up' },
      { property: 'delivery', given: 'its sender and receiver are up and can communicate intermittently' },
    ],
  },
  bugs: {
    'no-retry': {
      about: 'messages are not retransmitted, so a dropped message never arrives',
      workload: 'broadcast',
      nemeses: ['packet:kinds=loss'],
    },
    'no-dedupe': {
      about: 'duplicates are not filtered: a message is delivered twice when its acknowledgement is lost',
      workload: 'broadcast',
      nemeses: ['packet:kinds=loss+duplicate'],
    },
  },
  serves: { broadcast: ['broadcast', 'log'] },
  parameters: FLOODING_PARAMETERS,
  deploy: (options) => floodingDeployment(options, { relay: false, order: () => UNORDERED }),
};
