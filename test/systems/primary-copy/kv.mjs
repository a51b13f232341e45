import { fileURLToPath } from 'node:url';
import { CONNECTION_ERRORS, failedBy } from 'momus/servers';

const SERVER = fileURLToPath(new URL('./kv.py', import.meta.url));

export const system = {
  name: 'kv',
  about: 'a key-value store with a primary and followers',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { register: ['read', 'write'] },
  worlds: ['virtual', 'linux', 'running'],
  parameters: {
    reads: { type: 'choice', of: ['local', 'primary'], default: 'local', about: 'who serves reads' },
  },
  deploy: ({ parameters }) => ({
    requires: [{ binary: '/usr/bin/python3', package: 'python3' }],
    nodes: { default: 3, min: 1, max: 9 },
    defaults: { rate: 20, timeLimit: 5e9, settle: 1e9 },
    startsWithin: 20e9,
    processes: ({ address, data }, [primary]) => [
      { name: 'kv', command: ['/usr/bin/python3', SERVER, address, primary.address, data, parameters.reads] },
    ],
    ready: async ({ address }) => (await fetch(`http://${address}:8080/`)).ok,
    leads: async ({ number }) => number === 1,
    newClient({ nodes }) {
      let url;
      return {
        async open(node) {
          url = `http://${nodes.find(({ id }) => id === node).address}:8080`;
        },
        async invoke({ f, key, value }) {
          try {
            const request = f === 'read' ? {} : { method: 'PUT', body: JSON.stringify(value) };
            const result = await (await fetch(`${url}/${key}`, request)).json();
            return f === 'read' ? { type: 'ok', value: result } : { type: 'ok' };
          } catch (error) {
            return failedBy(error, CONNECTION_ERRORS, { reads: f === 'read' });
          }
        },
        async close() {},
      };
    },
  }),
};
