// A correct sharded store: momus test ./sharded.mjs --nemesis partition:between=shard/coordinator
import { connect } from 'node:net';
import { fileURLToPath } from 'node:url';

const PYTHON = '/usr/bin/python3';
const SERVER = fileURLToPath(new URL('./sharded.py', import.meta.url));

async function call({ address }, ...request) {
  const socket = connect(7000, address);
  socket.setTimeout(5000, () => socket.destroy());
  socket.write(`${JSON.stringify(request)}\n`);
  let response = '';
  for await (const chunk of socket) response += chunk;
  return JSON.parse(response);
}

export const system = {
  name: 'sharded',
  about: 'registers on two replicated shards, with routers and a coordinator',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: ['progress'] },
  serves: { register: ['read', 'write', 'cas'] },
  worlds: ['virtual', 'linux', 'running'],
  deploy: () => ({
    roles: {
      coordinator: { nodes: 1 },
      shard: { nodes: { min: 3, max: 5 }, groups: 2, tolerates: 'minority', leader: true, stores: true },
      router: { nodes: 2, tolerates: 1, clients: true },
    },
    requires: [{ binary: PYTHON, package: 'python3' }],
    startsWithin: 20e9,
    defaults: { rate: 10, timeLimit: 10e9, settle: 1e9 },
    processes({ role, address, data }, nodes) {
      const addresses = (name, group) =>
        nodes
          .filter((node) => node.role === name && node.group === group)
          .map((node) => node.address)
          .join();
      const peers = [addresses('coordinator', 1), addresses('shard', 1), addresses('shard', 2)];
      return [{ name: role, command: [PYTHON, '-S', SERVER, role, address, data, ...peers] }];
    },
    ready: (node) => call(node, 'ping'),
    leads: (node) => call(node, 'leads'),
    assertions: [{ agree: 'leader of epoch', pattern: /leader in epoch (?<key>\d+)/, optional: true }],
    newClient({ nodes }) {
      let router;
      return {
        async open(id) {
          router = nodes.find((node) => node.id === id);
        },
        invoke: ({ f, key, value }) =>
          call(router, 'perform', f, String(key), value).catch(({ code = 'no-response' }) => ({
            type: code === 'ECONNREFUSED' ? 'fail' : 'info',
            error: code,
          })),
        async close() {},
      };
    },
  }),
};
