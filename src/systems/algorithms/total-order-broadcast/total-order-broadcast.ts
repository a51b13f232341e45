import type { ParameterValues } from '../../../core/world/parameters.ts';
import type { System } from '../../../core/world/system.ts';
import { UNORDERED } from '../shared/broadcast/order.ts';
import { requestClient } from '../shared/request-client.ts';
import { TotalOrderNode } from '../shared/total-order/broadcast-node.ts';
import { TOTAL_ORDER_PARAMETERS } from '../shared/total-order/parameters.ts';

/** Total-order broadcast through a leader, which is replaced if it fails. */
export const totalOrderBroadcast: System = {
  name: 'total-order-broadcast',
  about:
    'leader-based total-order (atomic) broadcast: the leader assigns each message a log position, and a majority stores it',
  lecture: 'broadcast',
  how: [
    'A node sends its message to the leader, which appends it to the log and replicates it to all nodes. The message is delivered only after a majority has stored it, so every later leader finds it in the logs of the majority that elects it.',
    'When the leader is suspected of having failed, the next node in turn takes over and adopts the most advanced log of a majority. Total-order broadcast is as hard as consensus: each log position is one instance of consensus.',
    'Two messages from one sender may be reordered if the first is lost on its way to the leader. Lamport clocks give a total order without a leader; see lamport-total-order-broadcast.',
  ],
  sources: [
    'Chandra and Toueg, Unreliable Failure Detectors for Reliable Distributed Systems, JACM 1996, §7',
    'Oki and Liskov, Viewstamped Replication, PODC 1988; Liskov and Cowling, Viewstamped Replication Revisited, 2012',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-stop', timing: 'asynchronous' },
  guarantees: {
    safety: ['total-order-broadcast'],
    liveness: [
      { property: 'progress', given: 'a majority can communicate within the failure detector timeout' },
      { property: 'delivery', given: 'a majority can communicate within the failure detector timeout' },
    ],
  },
  bugs: {
    'delivers-on-receipt': {
      about:
        'a follower delivers a message as soon as it arrives from the leader, although the next leader may choose another order',
      workload: 'broadcast',
      nemeses: ['partition:kinds=leader+bridge+halves'],
    },
  },
  serves: { broadcast: ['broadcast', 'log'] },
  parameters: TOTAL_ORDER_PARAMETERS,
  deploy({ bugs, parameters }) {
    const values = parameters as ParameterValues<typeof TOTAL_ORDER_PARAMETERS>;
    const options = { bugs, heartbeat: values.heartbeat, suspectAfter: values['suspect-after'] };
    return {
      program: (context) => new TotalOrderNode(context, { ...options, order: UNORDERED }),
      client: requestClient,
    };
  },
};
