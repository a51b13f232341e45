// The server waits for a lock from its start, and the client never gets a response.
import { fileURLToPath } from 'node:url';
import { systemOf } from './servers.mjs';

export const system = systemOf('locked-server', {
  processes: () => [{ name: 'lock', command: [fileURLToPath(new URL('lock', import.meta.url))] }],
  ready: async () => true,
});
