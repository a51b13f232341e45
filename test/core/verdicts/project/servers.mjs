import { fileURLToPath } from 'node:url';

const get = ({ address }, path) => fetch(`http://${address}:8080/${path}`);

export const system = {
  name: 'servers',
  about: 'one server that holds a set',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { set: ['add', 'read'] },
  deploy: () => ({
    nodes: { default: 1, min: 1, max: 1 },
    startsWithin: 60e9,
    processes: () => [
      { name: 'server', command: [process.execPath, fileURLToPath(new URL('server.mjs', import.meta.url))] },
    ],
    ready: async (node) => (await get(node, 'ping')).ok,
    newClient: ({ nodes }) => ({
      async open() {},
      async invoke({ f, value }) {
        const set = await (await get(nodes[0], f === 'add' ? `add/${value}` : 'read')).json();
        return { type: 'ok', value: f === 'add' ? value : set };
      },
      async close() {},
    }),
  }),
};
