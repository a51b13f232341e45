import { TUNABLES } from '../shared/redis/parameters.ts';
import { ASYNCHRONOUS_REPLICATION, DAMAGED_LOGS, NEWER_SNAPSHOT } from '../shared/redis/weaknesses.ts';
import type { System } from '../toolkit.ts';
import { redisSentinelDeployment, SENTINEL_PARAMETERS } from './deployment.ts';

export const redisSentinel: System = {
  name: 'redis-sentinel',
  about:
    'Redis with one primary and asynchronous replicas; sentinels promote a replica when the primary fails',
  lecture: 'real servers',
  how: [
    'The primary acknowledges a write immediately and sends it to its replicas later. When a majority of the sentinels agree that the primary is unreachable, they promote a replica and reconfigure the other replicas to follow it.',
    'A primary that is cut off from the majority keeps accepting writes until the network heals; then it becomes a replica of the new primary and discards its unreplicated writes. So acknowledged writes are lost: Redis says so in its own documentation. The test still checks for linearizability, to show how many writes are lost.',
    'With --param wait=N a write counts as acknowledged once N replicas have it (WAIT), which makes the loss rarer.',
    'With --param standalone=true there is one server and no sentinel. It syncs every write before it responds, so any loss is a bug. With --param sync=everysec it syncs once a second, and a write counts once WAITAOF has confirmed it.',
  ],
  sources: [
    'Redis, High availability with Redis Sentinel, redis.io/docs/management/sentinel',
    'Kingsbury, Jepsen: Redis, 2013',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['linearizable'],
    liveness: [
      'progress',
      'operations complete a few seconds after a majority of the sentinels can reach each other and a replica',
    ],
  },
  bugs: {},
  serves: { register: ['read', 'write', 'cas'], set: ['add', 'read'], compare: ['request'] },
  parameters: SENTINEL_PARAMETERS,
  tunables: TUNABLES,
  variants: [{ standalone: 'true' }, { standalone: 'false' }, { standalone: 'true', sync: 'everysec' }].map(
    (variant) => ({ ...variant, settings: 'aclfile=users.acl' }),
  ),
  weaknesses: ({ standalone }) =>
    standalone ? DAMAGED_LOGS : [ASYNCHRONOUS_REPLICATION, NEWER_SNAPSHOT, ...DAMAGED_LOGS],
  worlds: ['virtual', 'linux', 'running'],
  module: import.meta.url,
  deploy: redisSentinelDeployment,
};
