import type { MaintenanceOperation } from '../../toolkit.ts';
import { REDIS_PORT, withConnection } from './connection.ts';

function command(about: string, name: string, ...args: string[]): MaintenanceOperation {
  return {
    about,
    async run(node) {
      await withConnection(node, REDIS_PORT, (redis) => redis.call(name, ...args));
    },
  };
}

export const MAINTENANCE: Readonly<Record<string, MaintenanceOperation>> = {
  'rewrite-aof': command('rewrites the append-only file', 'BGREWRITEAOF'),
  save: command('writes a snapshot in the background', 'BGSAVE'),
};

/** Only for Redis Cluster, whose manual failover waits until the replica has caught up. Sentinel has no equivalent. */
export const MANUAL_FAILOVER = command('promotes a replica without losing writes', 'CLUSTER', 'FAILOVER');
