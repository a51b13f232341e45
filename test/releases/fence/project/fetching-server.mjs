// A system whose reads return the precise duration of a request, which depends on how often `fetch` reads the clock.
import { systemOf } from './servers.mjs';

const SERVER = "require('node:http').createServer((_, response) => response.end('null')).listen(8080)";

export const system = systemOf('fetching-server', {
  processes: () => [{ name: 'server', command: ['node', '-e', SERVER] }],
  newClient: ({ nodes: [{ address }] }) => ({
    async open() {},
    async invoke() {
      const start = performance.now();
      await (await fetch(`http://${address}:8080/`)).json();
      return { type: 'ok', value: Math.round(1e3 * (performance.now() - start)) };
    },
    async close() {},
  }),
});
