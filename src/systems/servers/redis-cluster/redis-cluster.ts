import { TUNABLES } from '../shared/redis/parameters.ts';
import { ASYNCHRONOUS_REPLICATION, DAMAGED_LOGS, NEWER_SNAPSHOT } from '../shared/redis/weaknesses.ts';
import type { System } from '../toolkit.ts';
import { redisClusterDeployment } from './deployment.ts';
import { PARAMETERS } from './parameters.ts';

export const redisCluster: System = {
  name: 'redis-cluster',
  about: 'Redis with its keys spread over several primaries, each with an asynchronous replica',
  lecture: 'real servers',
  how: [
    'Each key belongs to one of 16,384 slots, each slot to one primary. A primary acknowledges a write immediately and sends it to its replica later. When a majority of the primaries agree that a primary has failed, its replica is promoted.',
    'A failover loses the writes that the primary had acknowledged but not yet replicated, and the writes that a primary accepts after it was cut off and before it notices. Redis says so in its own documentation. The test still checks for linearizability, to show how many writes are lost.',
    'With --param wait=N a write counts as acknowledged once N replicas have it (WAIT), which makes the loss rarer. No setting rules it out, so this system has no variant in which every loss is a bug; for that, test redis-sentinel with --param standalone=true.',
  ],
  sources: [
    'Redis, Cluster specification, redis.io/docs/reference/cluster-spec',
    'Kingsbury, Jepsen: Redis, 2013',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['linearizable'],
    liveness: [
      'progress',
      'operations complete a few seconds after each slot has a primary, or a replica, that a majority can reach',
    ],
  },
  // A set is spread over several slots, which a read visits in turn.
  promises: (_, workload) => [workload === 'set' ? 'linearizable-elements' : 'linearizable'],
  bugs: {},
  serves: { register: ['read', 'write', 'cas'], set: ['add', 'read'] },
  parameters: PARAMETERS,
  tunables: TUNABLES,
  weaknesses: () => [ASYNCHRONOUS_REPLICATION, NEWER_SNAPSHOT, ...DAMAGED_LOGS],
  upstreamBugs: () => [
    {
      about: 'nodes.conf is replaced without a sync, so a power loss can destroy it',
      link: 'found/servers/redis-cluster-config',
      anomalies: ['crashed'],
      message: /corrupted cluster config file/,
      after: ['power loss'],
      without: ['corruption'],
      versions: [{ since: '8.8' }],
    },
  ],
  worlds: ['virtual', 'linux', 'running'],
  module: import.meta.url,
  deploy: redisClusterDeployment,
};
