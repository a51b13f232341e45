// A system whose reads abort a request, and then return the port of their next connection. undici reconnects after an abort.
import { systemOf } from './servers.mjs';

const SERVER = `require('node:http')
  .createServer(({ url, socket }, response) => url === '/' && response.end(String(socket.remotePort)))
  .listen(8080)`;

export const system = systemOf('aborting-client', {
  processes: () => [{ name: 'server', command: ['node', '-e', SERVER] }],
  newClient: ({ nodes: [{ address }] }) => ({
    async open() {},
    async invoke() {
      await fetch(`http://${address}:8080/silent`, { signal: AbortSignal.timeout(20) }).catch(() => {});
      return { type: 'ok', value: await (await fetch(`http://${address}:8080/`)).json() };
    },
    async close() {},
  }),
});
