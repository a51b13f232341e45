import { LONG_TRANSACTIONS } from '../shared/sql/long-transactions.ts';
import { type Parameters, type ParameterValues, SERVER_PARAMETERS } from '../toolkit.ts';

const MODELS = ['snapshot-isolation', 'strict-serializable', 'read-committed'] as const;

export const PARAMETERS = {
  isolation: {
    type: 'choice',
    of: ['repeatable-read', 'read-committed', 'serializable'],
    default: 'repeatable-read',
    about: 'isolation level of every transaction; each server enforces it only locally',
  },
  'sync-wait': {
    type: 'boolean',
    default: false,
    about:
      'whether a statement first waits until its server has applied all committed transactions (wsrep_sync_wait)',
  },
  'judged-as': {
    type: 'choice',
    of: MODELS,
    default: 'snapshot-isolation',
    about: 'the consistency model to check; strict-serializable forbids stale reads too',
  },
  ...LONG_TRANSACTIONS,
  ...SERVER_PARAMETERS,
} as const satisfies Parameters;

export type Settings = ParameterValues<typeof PARAMETERS> & { readonly 'judged-as': (typeof MODELS)[number] };
