import { MILLISECOND } from '../../../core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../../../core/world/parameters.ts';
import { PARAMETERS as MULTI_PAXOS } from '../shared/multi-paxos/settings.ts';

export const PARAMETERS = {
  'lock-lease': {
    type: 'duration',
    default: 400 * MILLISECOND,
    about:
      'lease duration: an unreleased lock expires after this time; the holder relies on it for half as long',
  },
  ...MULTI_PAXOS,
} as const satisfies Parameters;

export type Settings = ParameterValues<typeof PARAMETERS>;
