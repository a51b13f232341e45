import { connect } from 'node:net';
import { fileURLToPath } from 'node:url';

const merge = ({ address }, elements) =>
  new Promise((resolve, reject) =>
    connect(7000, address)
      .on('data', (data) => resolve(JSON.parse(data)))
      .on('error', reject)
      .write(JSON.stringify(elements)),
  );

/** A grow-only set on two nodes. */
export const system = {
  name: 'gossip',
  about: 'gossips by its wall clock',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['eventual'], liveness: [] },
  serves: { set: ['add', 'read'] },
  parameters: {
    until: { type: 'number', default: 1e9, about: 'when the gossip ends, in s' },
    flaky: { type: 'boolean', default: false, about: 'n2 rejects every second read' },
  },
  deploy: ({ parameters: { until, flaky } }, reads = 0) => ({
    nodes: { default: 2, min: 2, max: 2 },
    startsWithin: 2e9,
    processes: (node, nodes) => [
      {
        name: 'server',
        command: ['node', fileURLToPath(new URL('gossip.cjs', import.meta.url))],
        env: { PEER: nodes.find(({ id }) => id !== node.id).address, UNTIL: `${until}` },
      },
    ],
    ready: async (node) => Array.isArray(await merge(node, [])),
    newClient: ({ nodes }) => ({
      async open(id) {
        this.node = nodes.find((node) => node.id === id);
      },
      async invoke({ f, value }) {
        if (flaky && f === 'read' && this.node.id === 'n2' && ++reads % 2 === 0)
          return { type: 'fail', error: 'busy' };
        const elements = await merge(this.node, f === 'add' ? [value] : []);
        return { type: 'ok', value: f === 'add' ? value : elements };
      },
      async close() {},
    }),
  }),
};
