import { connect } from 'node:net';
import { fileURLToPath } from 'node:url';
import { WAYS } from './ways.mjs';

const ask = ({ address }, request) =>
  new Promise((resolve) =>
    connect(7000, address)
      .on('data', (data) => resolve(`${data}`))
      .on('error', () => {})
      .on('close', () => resolve('unreachable'))
      .write(request),
  );

/** A store that keeps its data in memory, in its clients' process. It is stuck between two times, counted from its first request. */
export const system = {
  name: 'store',
  about: 'gets stuck',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: [], liveness: ['progress'] },
  serves: { register: ['read', 'write'] },
  parameters: {
    way: { type: 'text', default: 'everything hangs', about: 'how it gets stuck' },
    from: { type: 'number', default: 1, about: 'when it gets stuck, in s' },
    until: { type: 'number', default: 1e9, about: 'when it recovers, in s' },
  },
  deploy({ parameters: { way, from, until } }) {
    const { stuck, refuses, hangs, rejectsDuplicates, unready, blocksJoins } = WAYS[way];
    const [data, written] = [new Map(), new Set()];
    let began;
    const isStuck = () => Date.now() >= began + from * 1e3 && Date.now() < began + until * 1e3;

    async function invoke(node, { key, value }) {
      began ??= Date.now();
      const isUpdate = value !== null;
      const request = { isUpdate, node: node.number, shard: Number(/\d+/.exec(key ?? value)) };
      if (refuses?.(request)) return { type: 'fail', error: 'ask another node' };
      const response = await ask(node, isUpdate ? 'update' : 'read');
      if (response !== 'ok') return { type: 'fail', error: response };
      const isDuplicate = isUpdate && rejectsDuplicates && written.has(value);
      written.add(value);
      if (isStuck() && stuck(request))
        return hangs ? new Promise(() => {}) : { type: 'fail', error: 'unavailable' };
      if (isDuplicate) return { type: 'fail', error: `${value} exists` };
      if (isUpdate) data.set(key, value);
      return { type: 'ok', value: data.get(key) ?? null };
    }

    return {
      nodes: { default: 3, min: 3, max: 3 },
      startsWithin: 2e9,
      processes: (node) => [
        {
          name: 'server',
          command: ['node', fileURLToPath(new URL('server.cjs', import.meta.url))],
          env: { DATA: node.data },
        },
      ],
      ready: async (node) => !(node.number === unready && isStuck()) && (await ask(node, 'read')) === 'ok',
      leads: async ({ number }) => number === 1,
      members: {
        leave: async () => true,
        join: async () => true,
        afterStart: async () => !(blocksJoins && isStuck()) || 'still catching up',
      },
      newClient: ({ nodes }) => ({
        async open(id) {
          this.node = nodes.find((node) => node.id === id);
        },
        invoke(operation) {
          return invoke(this.node, operation);
        },
        async close() {},
      }),
    };
  },
};
