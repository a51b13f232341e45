// The server prints a bug report as Redis does, and exits at its third request. Only the causes show that this is no crash loop.
import { systemOf } from './servers.mjs';

const SERVER = `let requests = 0;
require('node:http').createServer((_, response) => {
  if (++requests < 3) return response.end('null');
  const name = Math.random().toString(36).replace(/[^a-z]/g, '');
  console.log('=== REDIS BUG REPORT START ===\\n==> ' + name + ' is not true\\nPlease report the crash');
  process.exit(1);
}).listen(8080);`;

export const system = systemOf('reporting-server', {
  processes: () => [{ name: 'server', command: ['node', '-e', SERVER] }],
});
