import { MILLISECOND } from '../../../../core/world/nanos.ts';
import type { Parameters } from '../../../../core/world/parameters.ts';

/** Parameters of the systems that use `TotalOrder`. */
export const TOTAL_ORDER_PARAMETERS = {
  heartbeat: {
    type: 'duration',
    default: 50 * MILLISECOND,
    about: 'how often a leader sends heartbeats, and unanswered messages are sent again',
  },
  'suspect-after': {
    type: 'duration',
    default: 300 * MILLISECOND,
    about: 'a node that hears of no leader for this long, or up to twice as long, turns to the next one',
  },
} as const satisfies Parameters;
