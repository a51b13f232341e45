import { NOW_INDETERMINATE, type ServerError } from '../shared/server-client.ts';
import { CONNECTION_ERRORS } from '../toolkit.ts';

/**
 * Known errors of PostgreSQL (by SQLSTATE) and its client library. Every error before COMMIT is a definite failure, so
 * `definite` applies only to the COMMIT itself.
 */
export const ERRORS: readonly ServerError[] = [
  { match: '40001', name: 'serialization-failure', definite: true },
  { match: '40P01', name: 'deadlock', definite: true },
  { match: '25006', name: 'read-only', definite: true },
  { match: /in a hot standby|during recovery/, name: 'standby', ...NOW_INDETERMINATE },
  { match: '57P03', name: 'starting-up', definite: true },
  { match: '53300', name: 'too-many-connections', definite: true },
  // A PANIC during a WAL write has this code too, and the commit record may then already be on disk.
  { match: '53100', name: 'disk-full', ...NOW_INDETERMINATE },
  // The server went down, perhaps after the commit.
  { match: '57P01', name: 'shutdown', definite: false },
  { match: '57P02', name: 'crash', definite: false },
  { match: 'timeout expired', name: 'connect-timeout', ...NOW_INDETERMINATE },
  { match: 'no primary is known', name: 'no-primary', definite: true },
  { match: 'Connection terminated', name: 'connection-terminated', definite: false },
  { match: 'not queryable', name: 'not-connected', definite: true },
  ...CONNECTION_ERRORS,
];
