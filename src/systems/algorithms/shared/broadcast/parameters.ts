import { MILLISECOND } from '../../../../core/world/nanos.ts';
import type { Parameters } from '../../../../core/world/parameters.ts';

/** Parameters of the systems that use `Flooding`. */
export const FLOODING_PARAMETERS = {
  resend: {
    type: 'duration',
    default: 100 * MILLISECOND,
    about: 'retransmission interval for unacknowledged messages',
  },
} as const satisfies Parameters;
