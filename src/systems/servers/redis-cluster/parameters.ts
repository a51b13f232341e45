import { PARAMETERS as SHARED } from '../shared/redis/parameters.ts';
import type { Parameters, ParameterValues } from '../toolkit.ts';

export const PARAMETERS = {
  ...SHARED,
  roles: {
    type: 'boolean',
    default: false,
    omitsDefault: true,
    enablesRoles: true,
    about: 'whether each primary and its replicas form a fixed group, from shard1 to shard3',
  },
} as const satisfies Parameters;

export type Settings = ParameterValues<typeof PARAMETERS>;
