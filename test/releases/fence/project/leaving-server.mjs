// Once it has been asked to leave, the server exits with an error at every start. The removal is confirmed only seconds later.
import { systemOf } from './servers.mjs';

const SERVER = `const fs = require('node:fs');
function exitIfLeft() {
  if (!fs.existsSync(process.env.LEFT)) return;
  console.error('fatal: this server has left the cluster');
  process.exit(1);
}
exitIfLeft();
require('node:http').createServer(({ url }, response) => {
  if (url === '/leave') fs.writeFileSync(process.env.LEFT, '');
  exitIfLeft();
  response.end('null');
}).listen(8080);`;

export const system = systemOf('leaving-server', {
  nodes: { default: 3, min: 3, max: 3 },
  processes: ({ data }) => [
    { name: 'server', command: ['node', '-e', SERVER], env: { LEFT: `${data}/left` } },
  ],
  leads: async ({ id }) => id === 'n2',
  members: {
    async leave({ address }) {
      await fetch(`http://${address}:8080/leave`).catch(() => {});
      await new Promise((resolve) => setTimeout(resolve, 7000));
      return true;
    },
    async join({ id, data }, { cluster }) {
      await cluster.run(id, ['node', '-e', `require('node:fs').rmSync('${data}/left')`]);
      return true;
    },
  },
});
