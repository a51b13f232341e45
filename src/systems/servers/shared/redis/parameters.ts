import type { Parameters, ParameterValues } from '../../../../core/world/parameters.ts';

/** Parameters that both ways to run Redis share. */
export const PARAMETERS = {
  wait: {
    type: 'integer',
    default: 0,
    min: 0,
    about: 'replicas that must have a write before it counts (WAIT)',
  },
} as const satisfies Parameters;

export type Settings = ParameterValues<typeof PARAMETERS>;
