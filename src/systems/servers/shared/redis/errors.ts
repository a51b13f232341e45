import { CONNECTION_ERRORS, type KnownError } from '../../toolkit.ts';

/** Known errors of Redis and its client library. After any other error, the outcome of a write is indeterminate. */
export const REDIS_ERRORS: readonly KnownError[] = [
  { match: /^READONLY/, name: 'readonly', definite: true },
  { match: /^LOADING/, name: 'loading', definite: true },
  { match: /^MASTERDOWN/, name: 'masterdown', definite: true },
  { match: /^NOREPLICAS/, name: 'noreplicas', definite: true },
  { match: /^CLUSTERDOWN/, name: 'clusterdown', definite: true },
  { match: /^(MOVED|ASK) /, name: 'moved', definite: true },
  { match: /^TRYAGAIN/, name: 'tryagain', definite: true },
  { match: /^MISCONF/, name: 'misconf', definite: true },
  // The primary was demoted while the command was blocked. The write may already have taken effect.
  { match: /^UNBLOCKED/, name: 'unblocked', definite: false },
  { match: 'no primary is known', name: 'no-primary', definite: true },
  { match: 'connect ETIMEDOUT', name: 'connect-timeout', definite: true },
  { match: "Stream isn't writeable", name: 'not-connected', definite: true },
  { match: 'Connection is closed', name: 'connection-closed', definite: false },
  ...CONNECTION_ERRORS,
];
