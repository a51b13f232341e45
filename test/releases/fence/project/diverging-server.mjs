// An eventually consistent set that loses every element.
import { systemOf } from './servers.mjs';

const SERVER = `require('node:http').createServer((_, response) => response.end('[]')).listen(8080);`;

export const system = {
  ...systemOf('diverging-server', {
    processes: () => [{ name: 'server', command: ['node', '-e', SERVER] }],
    newClient: () => ({
      async open() {},
      invoke: async ({ f, value }) => ({ type: 'ok', value: f === 'read' ? [] : value }),
      async close() {},
    }),
  }),
  guarantees: { safety: ['eventual'], liveness: [] },
  serves: { set: ['add', 'read'] },
};
