import type { MaintenanceOperation } from '../../toolkit.ts';
import { askOnce, REDIS_PORT } from './connection.ts';

function command(about: string, name: string, ...args: string[]): MaintenanceOperation {
  return {
    about,
    async run(node) {
      await askOnce(node, REDIS_PORT, (redis) => redis.call(name, ...args));
    },
  };
}

export const MAINTENANCE: Readonly<Record<string, MaintenanceOperation>> = {
  'rewrite-aof': command('rewrites the append-only file', 'BGREWRITEAOF'),
  save: command('writes a snapshot in the background', 'BGSAVE'),
};

/** Only Redis Cluster has a failover that waits until the replica has caught up. */
export const MANUAL_FAILOVER = command('promotes a replica without losing writes', 'CLUSTER', 'FAILOVER');
