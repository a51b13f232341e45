import { fileURLToPath } from 'node:url';

const SERVER = fileURLToPath(new URL('./replica.mjs', import.meta.url));
const call = async ({ address }, path) => (await fetch(`http://${address}:8080/${path}`)).json();

export const system = {
  name: 'replicas',
  about: 'replicas whose flaws appear after a restart',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { set: ['add', 'read'] },
  worlds: ['sim', 'linux'],
  parameters: { flaw: { type: 'text', about: 'none, diverges, forgets or stuck', default: 'none' } },
  deploy: ({ parameters }) => ({
    nodes: { default: 2, min: 1, max: 3 },
    defaults: { rate: 5, timeLimit: 4e9, settle: 1e9 },
    startsWithin: 20e9,
    processes: ({ data }) => [{ name: 'replica', command: ['node', SERVER, data, parameters.flaw] }],
    assertions: [{ agree: 'applied', pattern: /applied (?<key>\d+) hash (?<value>\w+)/ }],
    ready: async (node) => Array.isArray(await call(node, '')),
    leads: async (node) => node.id === 'n1' && Array.isArray(await call(node, '')),
    newClient: ({ nodes: [node] }) => ({
      async open() {},
      async invoke({ f, value }) {
        const reply = await call(node, f === 'add' ? value : '');
        if (!Array.isArray(reply)) return { type: 'fail', error: reply };
        return { type: 'ok', value: f === 'add' ? value : reply };
      },
      async close() {},
    }),
  }),
};
