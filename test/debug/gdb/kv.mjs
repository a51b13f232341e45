// The adapter of kv.c, which must be compiled to `kv` beside this file.
import { once } from 'node:events';
import { connect } from 'node:net';
import { fileURLToPath } from 'node:url';

const SERVER = fileURLToPath(new URL('./kv', import.meta.url));

async function open({ address }) {
  const socket = connect(7000, address).on('error', () => {});
  await once(socket, 'connect');
  return socket;
}

export const system = {
  name: 'ckv',
  about: 'a register server in C',
  assumes: { network: 'fair-loss', nodes: 'crash-stop', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { register: ['read', 'write'] },
  parameters: {
    bug: { type: 'choice', of: ['corruption', 'crash'], default: 'corruption', about: 'the planted bug' },
  },
  deploy: ({ parameters }) => ({
    nodes: { default: 1, min: 1, max: 1 },
    processes: () => [{ name: 'kv', command: parameters.bug === 'crash' ? [SERVER, 'crash'] : [SERVER] }],
    ready: async (node) => Boolean((await open(node)).destroy()),
    newClient({ nodes }) {
      let socket;
      return {
        async open() {
          socket = await open(nodes[0]);
        },
        async invoke({ f, key, value }) {
          socket.write(f === 'read' ? `${key.slice(1)}\n` : `${key.slice(1)} ${value}\n`);
          const [line] = await once(socket, 'data');
          return { type: 'ok', value: f === 'read' ? JSON.parse(line) : value };
        },
        close: async () => socket?.destroy(),
      };
    },
  }),
};
