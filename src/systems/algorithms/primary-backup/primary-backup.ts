import { MILLISECOND } from '../../../core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../../../core/world/parameters.ts';
import type { System } from '../../../core/world/system.ts';
import { LogClient } from '../shared/log-client.ts';
import { TOTAL_ORDER_PARAMETERS } from '../shared/total-order/parameters.ts';
import { PrimaryBackupNode } from './program.ts';

const PARAMETERS = {
  ...TOTAL_ORDER_PARAMETERS,
  'try-timeout': {
    type: 'duration',
    default: 500 * MILLISECOND,
    about: 'how long a client waits for a response before it tries another node',
  },
} as const satisfies Parameters;

/** Passive replication: the primary executes operations, and the backups store the results. */
export const primaryBackup: System = {
  name: 'primary-backup',
  about: 'a primary executes each operation, and responds once a majority of the nodes has the update',
  lecture: 'replication',
  how: [
    'The primary executes each operation and sends the resulting updates to the backups in order. It responds once a majority has the update.',
    'When the primary is suspected of having failed, a backup that has every acknowledged update takes over.',
  ],
  sources: [
    'Alsberg and Day, A Principle for Resilient Sharing of Distributed Resources, ICSE 1976',
    'Junqueira, Reed and Serafini, Zab, DSN 2011',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-stop', timing: 'asynchronous' },
  guarantees: {
    safety: ['linearizable'],
    liveness: [
      { property: 'progress', given: 'a majority can communicate within the failure detector timeout' },
    ],
  },
  bugs: {
    'promoted-behind': {
      about: 'a promoted backup continues from its own state, although other backups have newer updates',
      workload: 'register',
      nemeses: ['partition', 'packet'],
    },
    'acks-before-apply': {
      about:
        'a backup acknowledges an update but buffers it until the commit, and loses it if it is promoted before then',
      workload: 'register',
      nemeses: ['partition:kinds=leader'],
    },
    'answers-before-backups': {
      about: 'the primary responds before any backup has the update, so a failover loses the update',
      workload: 'register',
      nemeses: ['partition:kinds=leader'],
    },
  },
  serves: { register: ['read', 'write', 'cas'] },
  parameters: PARAMETERS,
  deploy({ workload, bugs, parameters }) {
    const values = parameters as ParameterValues<typeof PARAMETERS>;
    const options = { bugs, heartbeat: values.heartbeat, suspectAfter: values['suspect-after'] };
    return {
      program: (context) => new PrimaryBackupNode(context, options),
      client: (context) => new LogClient(context, values['try-timeout'], workload),
    };
  },
};
