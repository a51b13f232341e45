import { LONG_TRANSACTIONS } from '../shared/sql/long-transactions.ts';
import { type Parameters, type ParameterValues, SERVER_PARAMETERS } from '../toolkit.ts';

export const PARAMETERS = {
  journal: {
    type: 'choice',
    of: ['wal', 'delete', 'truncate', 'persist'],
    default: 'wal',
    about: 'journal mode: a write-ahead log, or one of the three kinds of rollback journal',
  },
  begin: {
    type: 'choice',
    of: ['immediate', 'deferred'],
    default: 'immediate',
    about: 'whether a transaction that writes takes the write lock at its start, or at its first write',
  },
  checkpoints: {
    type: 'choice',
    of: ['automatic', 'clients'],
    default: 'automatic',
    omitsDefault: true,
    about: 'whether clients also checkpoint the write-ahead log, before each transaction that writes',
  },
  ...LONG_TRANSACTIONS,
  ...SERVER_PARAMETERS,
} as const satisfies Parameters;

export type Settings = ParameterValues<typeof PARAMETERS>;
