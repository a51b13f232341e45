// A server module for 0.8.0, with roles, a previous release and a procedure.
import { fileURLToPath } from 'node:url';
import { call } from './gossip-client.mjs';

const SERVER = fileURLToPath(new URL('./shards-server.mjs', import.meta.url));

export const system = {
  name: 'shards',
  about: 'a set on two shards behind a router',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable-elements'], liveness: ['progress'] },
  serves: { set: ['add', 'read'] },
  worlds: ['sim', 'virtual'],
  parameters: { bug: { type: 'text', default: 'none', about: 'no-sync, no-migration or no-restore' } },
  deploy: ({ parameters: { bug } }) => ({
    roles: {
      shard: { nodes: 1, groups: 2, stores: true },
      router: { nodes: 1, clients: true },
    },
    startsWithin: 5e9,
    defaults: { concurrency: 2, rate: 10, timeLimit: 3e9, settle: 0 },
    processes({ role, data }, nodes) {
      const shards = nodes.filter((node) => node.role === 'shard').map((node) => node.address);
      return [{ name: role, command: ['node', SERVER, role, data, bug, ...shards] }];
    },
    ready: (node) => call(node, { f: 'ping' }).then(() => true),
    procedures: {
      move: {
        about: 'moves the data of a shard to a new disk',
        roles: ['shard'],
        async run(node, { stop, save, erase, restore, start }) {
          await stop(node);
          await save(node);
          await erase(node);
          if (bug !== 'no-restore') await restore(node);
          await start(node);
        },
      },
    },
    newClient({ nodes }) {
      let router;
      return {
        async open(id) {
          router = nodes.find((node) => node.id === id);
        },
        invoke: ({ f, value }) => call(router, { f, value }).catch(() => ({ type: 'info', error: 'no-response' })),
        async close() {},
      };
    },
  }),
};
