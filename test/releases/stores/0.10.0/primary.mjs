// A server module for 0.7.0, with assertions, membership and a client program. Each bug shows after a restart.
import { fileURLToPath } from 'node:url';
import { programClient } from 'momus/servers';
import { call } from './gossip-client.mjs';

const SERVER = fileURLToPath(new URL('./primary-server.mjs', import.meta.url));

function directClient({ nodes }) {
  let node;
  return {
    async open(id) {
      node = nodes.find((other) => other.id === id);
    },
    invoke: ({ f, value }) => call(node, { f, value }).catch(() => ({ type: 'info', error: 'no-response' })),
    async close() {},
  };
}

export const system = {
  name: 'primary',
  about: 'a set on the first node',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: ['progress'] },
  serves: { set: ['add', 'read'] },
  worlds: ['sim', 'virtual'],
  parameters: {
    bug: { type: 'text', default: 'none', about: 'usurper, read-only or never-joins' },
    driver: { type: 'boolean', default: false, about: 'use the client program' },
  },
  deploy: ({ parameters }) => ({
    nodes: { default: 3, min: 1, max: 3 },
    startsWithin: 5e9,
    defaults: { concurrency: 3, rate: 10, timeLimit: 2e9, settle: 1e9 },
    processes: (node, [first]) => [
      { name: 'primary', command: ['node', SERVER, node.address, first.address, node.data, parameters.bug] },
    ],
    ready: (node) => call(node, { f: 'ping' }).then(() => true),
    leads: async (node) => node.number === 1,
    assertions: [
      { agree: 'primary of term', pattern: /the primary of term (?<key>\d+) is (?<value>\S+)/ },
      { increases: 'starts', pattern: /^start (?<value>\d+)/, acrossRestarts: true },
      { forbid: 'no warning', pattern: /Warning/ },
    ],
    members: {
      removesLeader: false,
      leave: async () => true,
      join: async () => true,
      afterStart: async (node) => (await call(node, { f: 'ping' })).hasJoined || 'still joining',
    },
    newClient: parameters.driver ? programClient(['node', 'primary-driver.mjs'], { shared: true }) : directClient,
  }),
};
