// The server stays ready, but its responses are not JSON after the fifth request.
import { systemOf } from './servers.mjs';

const SERVER = `let requests = 0;
require('node:http').createServer((_, response) => response.end(++requests <= 5 ? 'null' : '')).listen(8080);`;

export const system = systemOf('rejecting-server', {
  processes: () => [{ name: 'server', command: ['node', '-e', SERVER] }],
});
