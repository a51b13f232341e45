// Only n3 accepts membership changes, and the nemesis removes n2.
import { systemOf } from './servers.mjs';

const SERVER = `require('node:http').createServer((_, response) => response.end('null')).listen(8080);`;
const change = async (_, { via }) => via.id === 'n3' || 'ask n3';

export const system = systemOf('member-server', {
  nodes: { default: 3, min: 3, max: 3 },
  processes: () => [{ name: 'server', command: ['node', '-e', SERVER] }],
  leads: async ({ id }) => id === 'n2',
  members: { leave: change, join: change },
});
