import { resolve } from 'node:path';
import type { Cluster, Procedure, ProcessDeployment } from '../../toolkit.ts';
import { COLD_BACKUP } from '../cold-backup.ts';
import { REDIS_PORT, withConnection } from './connection.ts';

/** The parts of a deployment that administer users. */
export interface UserAdministration extends Required<Pick<ProcessDeployment, 'maintenance' | 'integrity'>> {
  /** Creates an empty ACL file on each node. Call it before the first start, because Redis requires the file. */
  createFiles(cluster: Cluster): Promise<void>;
  /** Like `COLD_BACKUP`. After the restore, the integrity check expects only the users that preceded the backup. */
  readonly coldBackup: Procedure;
}

/** Returns operations that add ACL users and check that they persist, or undefined if the settings name no `aclfile`. */
export function userAdministration(
  settings: readonly (readonly [string, string])[],
): UserAdministration | undefined {
  const file = new Map(settings).get('aclfile');
  if (file === undefined) return undefined;
  const saved: (readonly [node: string, user: string])[] = [];
  let added = 0;
  let backedUp = 0;
  return {
    async createFiles(cluster) {
      for (const { id, data } of cluster.nodes)
        await cluster.run(id, ['sh', '-c', 'touch "$0" && sync "$0" "$1"', resolve(data, file), data]);
    },
    coldBackup: {
      ...COLD_BACKUP,
      prepare(node, steps) {
        backedUp = saved.length;
        return COLD_BACKUP.prepare(node, steps);
      },
      run(node, steps) {
        saved.length = backedUp;
        return COLD_BACKUP.run(node, steps);
      },
    },
    maintenance: {
      'add-user': {
        about: 'adds a user, and saves the ACL file',
        async run(node) {
          const user = `user${++added}`;
          await withConnection(node, REDIS_PORT, async (redis) => {
            await redis.call('ACL', 'SETUSER', user);
            await redis.call('ACL', 'SAVE');
          });
          saved.push([node.id, user]);
        },
      },
    },
    integrity: {
      'saved-users': {
        about: 'every server has the users that it has saved',
        async check(nodes) {
          for (const node of nodes) {
            const users = (await withConnection(node, REDIS_PORT, (redis) =>
              redis.call('ACL', 'USERS'),
            )) as string[];
            const lost = saved.find(([id, user]) => id === node.id && !users.includes(user));
            if (lost !== undefined) return `${node.id} has lost ${lost[1]}, although ACL SAVE had succeeded`;
          }
          return null;
        },
      },
    },
  };
}
