// The module of mapped-files.c, whose binary is beside it.
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';

const BINARY = `${import.meta.dirname}/mapped-files`;
const COPY = 'cat "$0" >/tmp/server && chmod +x /tmp/server && exec /tmp/server';

const echo = async ({ address }, value) =>
  JSON.parse(await text(connect(80, address).end(JSON.stringify(value))));

export const system = {
  name: 'mapped-files',
  about: 'an echo server with unsynced files',
  slowStart: true,
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: [], liveness: [] },
  serves: { echo: ['echo'] },
  parameters: { copy: { type: 'boolean', default: false, about: 'copies the binary at each start' } },
  deploy: ({ parameters }) => ({
    nodes: { default: 1, min: 1, max: 1 },
    startsWithin: 20e9,
    processes: () => [{ name: 'server', command: parameters.copy ? ['sh', '-c', COPY, BINARY] : [BINARY] }],
    ready: (node) => echo(node, true),
    newClient: ({ nodes }) => ({
      async open() {},
      invoke: async ({ value }) => ({ type: 'ok', value: await echo(nodes[0], value) }),
      async close() {},
    }),
  }),
};
