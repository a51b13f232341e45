// The server prints a panic below a banner, and exits at its third request. Only the messages show that this is no crash loop.
import { systemOf } from './servers.mjs';

const SERVER = `let requests = 0;
require('node:http').createServer((_, response) => {
  if (++requests < 3) return response.end('null');
  console.log('STORE PANIC\\nThe log lacks ' + Math.random().toString(36).replace(/[^a-z]/g, ''));
  process.exit(1);
}).listen(8080);`;

export const system = systemOf('panicking-server', {
  processes: () => [{ name: 'server', command: ['node', '-e', SERVER] }],
});
