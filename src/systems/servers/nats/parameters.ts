import { PADDING } from '../shared/padding.ts';
import { type Parameters, type ParameterValues, SERVER_PARAMETERS } from '../toolkit.ts';

const MODELS = ['linearizable', 'eventual'] as const;

export const PARAMETERS = {
  'judged-as': {
    type: 'choice',
    of: MODELS,
    default: 'linearizable',
    about:
      'the consistency model to check for registers and the set: eventual permits stale reads, but no lost writes',
  },
  reads: {
    type: 'choice',
    of: ['leader', 'confirmed'],
    default: 'leader',
    omitsDefault: true,
    about: 'whether a read trusts the leader, or is confirmed by a write that a majority must accept',
  },
  sync: {
    type: 'choice',
    of: ['interval', 'always'],
    default: 'interval',
    omitsDefault: true,
    about: 'when JetStream syncs its files; always sets sync_interval: always, and needs version 2.10',
  },
  ...PADDING,
  ...SERVER_PARAMETERS,
} as const satisfies Parameters;

export type Settings = ParameterValues<typeof PARAMETERS> & { readonly 'judged-as': (typeof MODELS)[number] };
