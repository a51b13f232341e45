// The server fails an assertion about its queue after each failed write.
import { systemOf } from './servers.mjs';

const SERVER = `setInterval(() => {
  try {
    require('node:fs').appendFileSync(process.env.JOURNAL, 'entry', { flush: true });
  } catch {
    console.error("server: queue.c:88: roll_back: Assertion 'length > 0' failed.");
    process.exit(134);
  }
}, 50);
require('node:http').createServer((_, response) => response.end('null')).listen(8080);`;

export const system = systemOf('asserting-server', {
  processes: ({ data }) => [
    { name: 'server', command: ['node', '-e', SERVER], env: { JOURNAL: `${data}/journal` } },
  ],
});
