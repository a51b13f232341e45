import { ask as askHttp } from '../shared/http.ts';
import type { MaintenanceOperation } from '../toolkit.ts';
import { ask, type Status, urlOf } from './api.ts';

/** Maintenance operations from etcd's operations guide. */
export const MAINTENANCE: Readonly<Record<string, MaintenanceOperation>> = {
  compact: {
    about: 'discards the history before a recent revision',
    async run(node, { random, signal }) {
      const { header } = await ask<Status>(node, 'maintenance/status', {}, { signal });
      const revision = Math.max(1, Number(header.revision) - random.int(2 ** random.int(6)));
      await ask(node, 'kv/compaction', { revision, physical: random.chance(0.5) }, { signal });
    },
  },
  defragment: {
    about: 'rewrites the database file of a member',
    async run(node, { signal }) {
      await ask(node, 'maintenance/defragment', {}, { signal });
    },
  },
  snapshot: {
    about: 'streams a backup of the database',
    async run(node, { signal }) {
      const { ok, status } = await askHttp(`${urlOf(node)}/v3/maintenance/snapshot`, { body: {}, signal });
      if (!ok) throw new Error(`HTTP ${status}`);
    },
  },
  'move-leader': {
    about: 'transfers the leadership to another member',
    needsPeers: true,
    async run(node, { nodes, random, signal }) {
      const status = (location: typeof node) => ask<Status>(location, 'maintenance/status', {}, { signal });
      const { leader } = await status(node);
      const members = await Promise.all(
        nodes.map(async (location) => ({ location, ...(await status(location)).header })),
      );
      const from = members.find(({ member_id: id }) => id === leader);
      const others = members.filter((member) => member !== from);
      if (from === undefined || others.length === 0)
        throw new Error('there is no leader, or no other member');
      await ask(
        from.location,
        'maintenance/transfer-leadership',
        { targetID: random.pick(others).member_id },
        { signal },
      );
    },
  },
};
