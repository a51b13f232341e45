// A register whose replication is modelled in this module. Its servers only show whether a node is running.
const SERVER = `require('node:http').createServer((_, response) => response.end()).listen(8080);`;
const isUp = ({ address }) =>
  fetch(`http://${address}:8080/`).then(
    ({ ok }) => ok,
    () => false,
  );

export const system = {
  name: 'member-store',
  about: 'a register whose removed nodes serve stale reads',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { register: ['read', 'write'] },
  parameters: {
    mode: {
      type: 'choice',
      of: ['plain', 'must-stop', 'never-joins', 'unanswered', 'wedged'],
      default: 'plain',
      about: 'how it changes members',
    },
  },
  deploy({ parameters: { mode } }) {
    const values = {};
    const staleCopies = new Map();
    // In these modes a removal gets no response. It then takes its node out of service, or all nodes.
    const removed = new Set();
    const isOut = ({ id }) => (mode === 'wedged' ? removed.size > 0 : removed.has(id));
    const unanswered = async ({ id }) => {
      removed.add(id);
      throw new Error('timeout');
    };
    return {
      nodes: { default: 3, min: 3, max: 5 },
      startsWithin: 2e9,
      processes: () => [{ name: 'server', command: ['node', '-e', SERVER] }],
      ready: async (node) => !removed.has(node.id) && isUp(node),
      leads: async ({ id }) => id === (staleCopies.has('n1') ? 'n2' : 'n1'),
      members: {
        ...(mode === 'must-stop' && { keepsRunning: false }),
        leave: async ({ id }) => Boolean(staleCopies.set(id, { ...values })),
        join: async ({ id }) => (mode === 'never-joins' ? 'busy' : staleCopies.delete(id) || true),
        ...(['unanswered', 'wedged'].includes(mode) && { leave: unanswered }),
      },
      newClient({ nodes }) {
        let node;
        return {
          async open(id) {
            node = nodes.find((other) => other.id === id);
          },
          async invoke({ f, key, value }) {
            if (!(await isUp(node)) || isOut(node)) return { type: 'fail', error: 'down' };
            if (f === 'read') return { type: 'ok', value: (staleCopies.get(node.id) ?? values)[key] ?? null };
            values[key] = value;
            return { type: 'ok' };
          },
          async close() {},
        };
      },
    };
  },
};
