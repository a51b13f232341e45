import { MILLISECOND, SECOND } from '../../../core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../../../core/world/parameters.ts';

export const PARAMETERS = {
  'election-timeout': {
    type: 'duration',
    default: 150 * MILLISECOND,
    about: 'a follower starts an election after one to two times this long without a message from a leader',
  },
  heartbeat: { type: 'duration', default: 50 * MILLISECOND, about: 'how often a leader sends heartbeats' },
  'step-down-after': {
    type: 'duration',
    default: 3 * SECOND,
    about: 'a leader steps down after this long without responses from a majority',
  },
  'remove-after': {
    type: 'duration',
    default: 2 * SECOND,
    about: 'the leader removes a member that has not answered for this long',
  },
  'snapshot-every': {
    type: 'integer',
    default: 100,
    min: 1,
    about: 'entries applied between two snapshots',
  },
  'try-timeout': {
    type: 'duration',
    default: 500 * MILLISECOND,
    about: 'how long a client waits for a response before it tries another node',
  },
} as const satisfies Parameters;

/** The parsed parameter values. */
export type Settings = ParameterValues<typeof PARAMETERS>;

/** The minimum number of members. */
export const MIN_MEMBERS = 3;
