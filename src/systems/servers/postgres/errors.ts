import { CONNECTION_ERRORS, type KnownError } from '../../../core/errors/error-table.ts';

/** Errors of PostgreSQL (by their codes) and its client. Any other leaves the outcome open. */
export const ERRORS: readonly KnownError[] = [
  { match: '40001', name: 'serialization-failure', definite: true },
  { match: '40P01', name: 'deadlock', definite: true },
  { match: '25006', name: 'read-only', definite: true },
  { match: /in a hot standby|during recovery/, name: 'standby', definite: true },
  { match: '57P03', name: 'starting-up', definite: true },
  { match: '53300', name: 'too-many-connections', definite: true },
  { match: '53100', name: 'disk-full', definite: true },
  // The server went down, perhaps after the commit.
  { match: '57P01', name: 'shutdown', definite: false },
  { match: '57P02', name: 'crash', definite: false },
  { match: 'timeout expired', name: 'connect-timeout', definite: true },
  { match: 'no primary is known', name: 'no-primary', definite: true },
  { match: 'Connection terminated', name: 'connection-terminated', definite: false },
  { match: 'not queryable', name: 'not-connected', definite: true },
  ...CONNECTION_ERRORS,
];
