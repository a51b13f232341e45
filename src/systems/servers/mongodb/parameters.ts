import { type Parameters, type ParameterValues, SERVER_PARAMETERS } from '../toolkit.ts';

export const PARAMETERS = {
  topology: {
    type: 'choice',
    of: ['replica-set', 'sharded'],
    default: 'replica-set',
    about: 'one replica set, or two shards with config servers and mongos routers',
  },
  roles: {
    type: 'boolean',
    default: false,
    omitsDefault: true,
    enablesRoles: true,
    about: 'whether each server of a sharded cluster has its own node, with the role config, shard or router',
  },
  'write-concern': {
    type: 'choice',
    of: ['majority', '1'],
    default: 'majority',
    about: 'members that must have a write or a commit before it is acknowledged',
  },
  'read-concern': {
    type: 'choice',
    of: ['linearizable', 'majority', 'local'],
    default: 'linearizable',
    about: 'read concern of reads outside transactions',
  },
  'txn-read-concern': {
    type: 'choice',
    of: ['snapshot', 'majority', 'local'],
    default: 'snapshot',
    about: 'read concern of transactions',
  },
  'think-time': {
    type: 'duration',
    default: 0,
    omitsDefault: true,
    about: 'longest pause between two statements of a transaction; one statement in 16 waits',
  },
  ...SERVER_PARAMETERS,
} as const satisfies Parameters;

export type Settings = ParameterValues<typeof PARAMETERS>;
