// The server exits 300 ms after SIGTERM.
import { systemOf } from './servers.mjs';

const SERVER = `process.on('SIGTERM', () => setTimeout(() => process.exit(0), 300));
require('node:http').createServer((_, response) => response.end('null')).listen(8080);`;

export const system = systemOf('stopping-server', {
  processes: () => [{ name: 'server', command: ['node', '-e', SERVER] }],
});
