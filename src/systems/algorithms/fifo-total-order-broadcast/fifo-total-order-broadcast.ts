import type { ParameterValues } from '../../../core/world/parameters.ts';
import type { System } from '../../../core/world/system.ts';
import { FifoOrder } from '../shared/broadcast/fifo-order.ts';
import { requestClient } from '../shared/request-client.ts';
import { TotalOrderNode } from '../shared/total-order/broadcast-node.ts';
import { TOTAL_ORDER_PARAMETERS } from '../shared/total-order/parameters.ts';

/** The strongest broadcast: FIFO order layered on top of total order. */
export const fifoTotalOrderBroadcast: System = {
  name: 'fifo-total-order-broadcast',
  about: "total-order broadcast that also preserves each sender's order, and therefore causal order",
  lecture: 'broadcast',
  how: [
    'Senders give their messages sequence numbers, and a leader orders the messages as they arrive, as in total-order-broadcast. A node holds a message back if an earlier message from the same sender is still missing.',
    'All nodes process the same log and hold back the same messages until the same log positions, so they all deliver in the same order.',
    'The order is also causal, because every message that a node has delivered is already in the log when the node broadcasts its next message.',
  ],
  sources: [
    'Hadzilacos and Toueg, A Modular Approach to Fault-Tolerant Broadcasts and Related Problems, 1994',
    'Chandra and Toueg, Unreliable Failure Detectors for Reliable Distributed Systems, JACM 1996, §7',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-stop', timing: 'asynchronous' },
  guarantees: {
    safety: ['fifo-total-order-broadcast'],
    liveness: [
      { property: 'progress', given: 'a majority can communicate within the failure detector timeout' },
      { property: 'delivery', given: 'a majority can communicate within the failure detector timeout' },
    ],
  },
  bugs: {
    'no-hold-back': {
      about:
        "messages are delivered in the order in which they reached the leader, even if that differs from the sender's order",
      workload: 'broadcast',
      nemeses: ['packet'],
    },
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
      program: (context) => new TotalOrderNode(context, { ...options, order: new FifoOrder(bugs) }),
      client: requestClient,
    };
  },
};
