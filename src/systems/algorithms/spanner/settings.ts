import { MILLISECOND, SECOND } from '../../../core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../../../core/world/parameters.ts';
import { PARAMETERS as MULTI_PAXOS } from '../shared/multi-paxos/settings.ts';

export const PARAMETERS = {
  epsilon: {
    type: 'duration',
    default: 4 * MILLISECOND,
    about: 'maximum error of a wall clock: half the width of a TrueTime interval',
  },
  groups: {
    type: 'integer',
    default: 3,
    min: 1,
    max: 10_000,
    about: 'Paxos groups among which the keys are divided',
  },
  resend: {
    type: 'duration',
    default: 100 * MILLISECOND,
    about: 'retransmission interval for unanswered messages between groups',
  },
  'vote-timeout': {
    type: 'duration',
    default: 1 * SECOND,
    about: 'a transaction is aborted if its participants have not prepared within this time',
  },
  idle: {
    type: 'duration',
    default: 2 * SECOND,
    about: 'how long a transaction may be idle before its locks are released',
  },
  ...MULTI_PAXOS,
} as const satisfies Parameters;

export type Settings = ParameterValues<typeof PARAMETERS>;
