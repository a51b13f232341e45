// A set that lives in the process of its clients. Each operation needs a response from the shards that it uses.
const SERVER = "require('node:http').createServer((_, response) => response.end()).listen(80)";

const ping = ({ address }, signal) => fetch(`http://${address}/`, { signal }).then(() => true);

export const system = {
  name: 'sharded-set',
  about: 'a set on two shards',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { set: ['add', 'read'] },
  worlds: ['sim'],
  parameters: { variant: { type: 'text', default: '', about: 'whether the elements are spread' } },
  deploy({ parameters: { variant } }) {
    const elements = new Set();
    return {
      roles: { shard: { nodes: 1, groups: 2, stores: true, clients: true } },
      startsWithin: 5e9,
      defaults: { rate: 10, concurrency: 2, timeLimit: 1e9, settle: 0 },
      processes: () => [{ name: 'shard', command: ['node', '-e', SERVER] }],
      ready: (node) => ping(node),
      newClient: ({ nodes }) => ({
        async open() {},
        async invoke({ f, value, signal }) {
          await ping(nodes[variant === 'spread' ? value % 2 : 0], signal);
          if (f === 'read') return { type: 'ok', value: [...elements] };
          elements.add(value);
          return { type: 'ok' };
        },
        async close() {},
      }),
    };
  },
};
