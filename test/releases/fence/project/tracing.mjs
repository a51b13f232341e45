// The first read runs the commands of tracing.c on the node, and returns what they have printed.
import { fileURLToPath } from 'node:url';
import { systemOf } from './servers.mjs';

const [PROGRAM, LIBRARY] = ['tracing', 'libvoidstar.so'].map((name) =>
  fileURLToPath(new URL(name, import.meta.url)),
);

let cluster;
let commands;

export const system = systemOf('tracing', {
  processes: () => [{ name: 'server', command: [PROGRAM, 'wait'] }],
  ready: async () => true,
  async bootstrap(nodes) {
    cluster = nodes;
    const [{ id, data }] = cluster.nodes;
    await cluster.run(id, [PROGRAM, 'setup', `${data}/setup`], { makes: `${data}/setup` });
    await cluster.start(id);
    commands = [['report', `${data}/setup`], ['library', LIBRARY], ['busy']];
  },
  newClient: ({ nodes: [{ id }] }) => ({
    async open() {},
    async invoke() {
      let value = '';
      for (const args of commands.splice(0)) value += await cluster.run(id, [PROGRAM, ...args]);
      return { type: 'ok', value };
    },
    async close() {},
  }),
});
