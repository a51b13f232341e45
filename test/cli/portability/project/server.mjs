import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';

const here = (name) => fileURLToPath(new URL(name, import.meta.url));
const send = ({ address }, request) => text(connect(8080, address).end(request));

export const system = {
  name: 'lonely',
  about: 'registers that are not replicated',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { register: ['read', 'write'] },
  deploy: () => ({
    nodes: { default: 2, min: 2, max: 2 },
    startsWithin: 10e9,
    files: () => ({ config: `data = ${here('data')}\n` }),
    processes: () => [
      { name: 'server', command: ['/usr/bin/python3', '-S', here('server.py'), here('probe')] },
    ],
    ready: async (node) => (await send(node, 'read')) !== '',
    newClient({ nodes }) {
      let node;
      let isFirst = true;
      return {
        async open(id) {
          node = nodes.find((site) => site.id === id);
        },
        async invoke({ f, value }) {
          if (isFirst) {
            isFirst = false;
            return { type: 'fail', error: `${here('.')} ${here('.').length} ${await send(node, 'about')}` };
          }
          if (f === 'read') return { type: 'ok', value: JSON.parse(await send(node, 'read')) };
          await send(node, JSON.stringify(value));
          return { type: 'ok' };
        },
        async close() {},
      };
    },
  }),
};
