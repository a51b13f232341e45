import { LONG_TRANSACTIONS } from '../shared/sql/long-transactions.ts';
import { type Parameters, type ParameterValues, SERVER_PARAMETERS } from '../toolkit.ts';

const LEVELS = ['serializable', 'repeatable-read', 'read-committed'] as const;

export const PARAMETERS = {
  isolation: {
    type: 'choice',
    of: LEVELS,
    default: 'serializable',
    about: 'isolation level of every transaction',
  },
  'judged-as': {
    type: 'choice',
    of: ['same', ...LEVELS, 'snapshot-isolation'],
    default: 'same',
    about: 'consistency model to check; same: the model that has the name of the isolation level',
  },
  ...LONG_TRANSACTIONS,
  ...SERVER_PARAMETERS,
} as const satisfies Parameters;

type Level = (typeof LEVELS)[number];

export type Settings = ParameterValues<typeof PARAMETERS> & {
  readonly isolation: Level;
  readonly 'judged-as': Level | 'same' | 'snapshot-isolation';
};
