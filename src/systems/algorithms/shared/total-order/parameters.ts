import { MILLISECOND } from '../../../../core/world/nanos.ts';
import type { Parameters } from '../../../../core/world/parameters.ts';

/** Parameters of the systems that use `TotalOrder`. */
export const TOTAL_ORDER_PARAMETERS = {
  heartbeat: {
    type: 'duration',
    default: 50 * MILLISECOND,
    about: "interval between a leader's heartbeats, and between retransmissions of unanswered messages",
  },
  'suspect-after': {
    type: 'duration',
    default: 300 * MILLISECOND,
    about:
      'a node moves to the next leader after one to two times this long without a message from the current leader',
  },
} as const satisfies Parameters;
