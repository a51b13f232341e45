import { MILLISECOND } from '../../../core/world/nanos.ts';
import type { Parameters } from '../../../core/world/parameters.ts';

/** Parameters that both versions of the register share. */
export const PARAMETERS = {
  patience: {
    type: 'duration',
    default: 300 * MILLISECOND,
    about: 'how long a node waits for a majority before it chooses consistency or availability',
  },
  resend: {
    type: 'duration',
    default: 100 * MILLISECOND,
    about: 'retransmission interval for unanswered messages',
  },
  gossip: {
    type: 'duration',
    default: 200 * MILLISECOND,
    about: 'mean time between the gossip rounds of a node',
  },
} as const satisfies Parameters;
