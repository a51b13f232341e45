import { MILLISECOND } from '../../../../core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../../../../core/world/parameters.ts';

export const PARAMETERS = {
  lease: {
    type: 'duration',
    default: 150 * MILLISECOND,
    about:
      'after hearing from a leader, a node supports no other candidate for this long, and starts an election within twice this time',
  },
  reads: {
    type: 'choice',
    of: ['log', 'lease'],
    default: 'log',
    about:
      'whether reads go through the log, or the leader serves them locally under its lease; lease reads are safe only if clocks drift by at most `drift`',
  },
  drift: {
    type: 'integer',
    default: 200,
    min: 0,
    about: 'maximum clock drift, in parts per million',
  },
  heartbeat: { type: 'duration', default: 50 * MILLISECOND, about: 'how often a leader sends heartbeats' },
  'try-timeout': {
    type: 'duration',
    default: 500 * MILLISECOND,
    about: 'how long a client waits for a response before it tries another node',
  },
} as const satisfies Parameters;

export type Settings = ParameterValues<typeof PARAMETERS>;
