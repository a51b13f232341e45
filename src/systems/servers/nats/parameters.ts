import type { Parameters, ParameterValues } from '../../../core/world/parameters.ts';

const JUDGED = ['linearizable', 'eventual'] as const;

export const PARAMETERS = {
  'judged-as': {
    type: 'choice',
    of: JUDGED,
    default: 'linearizable',
    about:
      'the consistency model to check for registers and the set: eventual permits stale reads, but no lost writes',
  },
} as const satisfies Parameters;

export type Settings = ParameterValues<typeof PARAMETERS> & { readonly 'judged-as': (typeof JUDGED)[number] };
