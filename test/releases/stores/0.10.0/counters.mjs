import { fileURLToPath } from 'node:url';

const SERVER = fileURLToPath(new URL('./counters-server.mjs', import.meta.url));
const call = async ({ address }, path) => (await fetch(`http://${address}:8080/${path}`)).json();

export const system = {
  name: 'counters',
  about: 'counters with a log',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { compare: ['request'] },
  worlds: ['sim'],
  deploy: () => ({
    nodes: { default: 1, min: 1, max: 1 },
    startsWithin: 5e9,
    processes: ({ data }) => [{ name: 'counters', command: ['node', SERVER, `${data}/log`] }],
    ready: (node) => call(node, 'dump').then(() => true),
    newClient: ({ nodes: [node] }) => ({
      async open() {},
      invoke: async ({ value }) => ({ type: 'ok', value: await call(node, `${value.command}/${value.key}`) }),
      async close() {},
    }),
    api: {
      commands: ['add', 'remove', 'get'],
      *requests({ random, commands }) {
        for (;;) yield { command: random.pick(commands), key: random.pick(['a', 'b']) };
      },
      dump: (node) => call(node, 'dump'),
      format: ({ command, key }) => `curl localhost:8080/${command}/${key}`,
    },
  }),
};
