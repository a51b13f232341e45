// A server module for 0.6.0. The store is correct, unless `repair` is off.
import { fileURLToPath } from 'node:url';
import { CONNECTION_ERRORS, failedBy } from 'momus/servers';
import { call } from './gossip-client.mjs';

const SERVER = fileURLToPath(new URL('./gossip-server.mjs', import.meta.url));
const VIEWS = {
  register: (values) => values.at(-1) ?? null,
  set: (values) => values,
  counter: (values) => values.reduce((sum, value) => sum + value, 0),
};
const announce = (value) => (node, { via }) => call(via, { f: 'write', key: node.address, value }).then(() => true);

export const system = {
  name: 'gossip',
  about: 'a replicated log with anti-entropy',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['eventual'], liveness: ['convergence'] },
  serves: { register: ['read', 'write', 'delete'], set: ['add', 'read'], counter: ['add', 'read'] },
  worlds: ['sim'],
  parameters: { repair: { type: 'boolean', default: true, about: 'resend the log periodically' } },
  deploy: ({ parameters, workload }) => ({
    nodes: { default: 3, min: 3, max: 5 },
    startsWithin: 5e9,
    processes(node, nodes) {
      const peers = nodes.filter(({ id }) => id !== node.id).map(({ address }) => address);
      return [{ name: 'gossip', command: ['node', SERVER, node.id, node.data, String(parameters.repair), ...peers] }];
    },
    ready: (node) => call(node, { f: 'read', key: '' }).then(() => true),
    members: { leave: announce('left'), join: announce('joined') },
    newClient({ nodes }) {
      let node;
      return {
        async open(id) {
          node = nodes.find((other) => other.id === id);
        },
        async invoke({ f, key = 'all', value }) {
          try {
            const values = await call(node, { f, key, value });
            return f === 'read' ? { type: 'ok', value: VIEWS[workload](values) } : { type: 'ok' };
          } catch (error) {
            return failedBy(error, CONNECTION_ERRORS, { reads: f === 'read' });
          }
        },
        async close() {},
      };
    },
  }),
};
