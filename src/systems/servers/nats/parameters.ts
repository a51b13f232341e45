import type { Parameters, ParameterValues } from '../../../core/world/parameters.ts';

const JUDGED = ['linearizable', 'eventual'] as const;

export const PARAMETERS = {
  'judged-as': {
    type: 'choice',
    of: JUDGED,
    default: 'linearizable',
    about: 'what registers and the set are judged by: eventual permits stale reads, and no loss',
  },
} as const satisfies Parameters;

export type Settings = ParameterValues<typeof PARAMETERS> & { readonly 'judged-as': (typeof JUDGED)[number] };
