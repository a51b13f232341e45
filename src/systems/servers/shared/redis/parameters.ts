import { type Parameters, type ParameterValues, SERVER_PARAMETERS } from '../../toolkit.ts';
import { PADDING, PADDING_TUNABLE } from '../padding.ts';

/** Parameters that `redis-sentinel` and `redis-cluster` share. */
export const PARAMETERS = {
  wait: {
    type: 'integer',
    default: 0,
    min: 0,
    about: 'replicas that must acknowledge a write before the client reports success (WAIT)',
  },
  ...PADDING,
  ...SERVER_PARAMETERS,
} as const satisfies Parameters;

export type Settings = ParameterValues<typeof PARAMETERS>;

/** Settings that make AOF rewrites and full resynchronizations frequent, or change their format. */
export const TUNABLES = {
  'auto-aof-rewrite-min-size': ['1kb', '16kb'],
  'aof-use-rdb-preamble': ['no'],
  'repl-backlog-size': ['16kb'],
  'repl-diskless-sync': ['no', 'yes'],
  ...PADDING_TUNABLE,
} as const;
