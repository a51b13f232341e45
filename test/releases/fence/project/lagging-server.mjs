// A server that serves its clients, but never catches up.
import { systemOf } from './servers.mjs';

const SERVER = `require('node:http').createServer((_, response) => response.end('null')).listen(8080, '0.0.0.0');`;

export const system = systemOf('lagging-server', {
  processes: () => [{ name: 'server', command: ['node', '-e', SERVER] }],
  caughtUp: async () => false,
});
