import { MILLISECOND, MINUTE, SECOND } from '../../../core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../../../core/world/parameters.ts';

export const PARAMETERS = {
  poll: { type: 'duration', default: SECOND, about: 'interval at which a client polls the server' },
  'server-error': {
    type: 'duration',
    default: 2 * MILLISECOND,
    about: "how far the server's clock may be from true time",
  },
  'boot-offset': {
    type: 'duration',
    default: 30 * MINUTE,
    about: 'maximum initial clock offset of a client; small offsets are as likely as large',
  },
} as const satisfies Parameters;

export type Settings = ParameterValues<typeof PARAMETERS>;
