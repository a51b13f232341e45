import type { Parameters, ParameterValues } from '../../../core/world/parameters.ts';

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
    of: LEVELS,
    default: 'serializable',
    about: 'isolation level to check',
  },
  replication: {
    type: 'choice',
    of: ['none', 'async', 'sync'],
    default: 'none',
    about:
      'none: one server; else each node has one, and Patroni promotes a standby when the primary is gone',
  },
} as const satisfies Parameters;

export type Settings = ParameterValues<typeof PARAMETERS> & {
  readonly isolation: (typeof LEVELS)[number];
  readonly 'judged-as': (typeof LEVELS)[number];
};
