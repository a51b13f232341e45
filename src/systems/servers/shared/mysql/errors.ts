import { CONNECTION_ERRORS, type KnownError } from '../../toolkit.ts';

/** Known errors of MySQL, MariaDB and their client library. After any other error, the outcome of a commit is indeterminate. */
export const ERRORS: readonly KnownError[] = [
  { match: 'ER_LOCK_DEADLOCK', name: 'deadlock', definite: true },
  { match: 'ER_LOCK_WAIT_TIMEOUT', name: 'lock-timeout', definite: true },
  { match: 'ER_CHECKREAD', name: 'record-changed', definite: true },
  // The Galera node is not in the primary component.
  { match: 'WSREP has not yet prepared', name: 'not-prepared', definite: true },
  { match: 'ER_CONNECTION_TIMEOUT', name: 'connect-timeout', definite: true },
  { match: 'ER_SERVER_SHUTDOWN', name: 'shutdown', definite: false },
  { match: 'ER_CONNECTION_KILLED', name: 'connection-killed', definite: false },
  { match: 'ER_SOCKET_UNEXPECTED_CLOSE', name: 'connection-closed', definite: false },
  { match: 'ER_CMD_CONNECTION_CLOSED', name: 'connection-closed', definite: false },
  ...CONNECTION_ERRORS,
];
