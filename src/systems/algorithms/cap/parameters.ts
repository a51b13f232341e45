import { MILLISECOND } from '../../../core/world/nanos.ts';
import type { Parameters } from '../../../core/world/parameters.ts';

/** Parameters that both versions of the register share. */
export const PARAMETERS = {
  patience: {
    type: 'duration',
    default: 300 * MILLISECOND,
    about: 'a node that finds no majority for this long makes its choice',
  },
  resend: {
    type: 'duration',
    default: 100 * MILLISECOND,
    about: 'unanswered messages are sent again after this',
  },
  gossip: {
    type: 'duration',
    default: 200 * MILLISECOND,
    about: 'mean time between the gossip rounds of a node',
  },
} as const satisfies Parameters;
