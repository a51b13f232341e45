// A child process of the server ends with a segmentation fault, and the server carries on.
import { fileURLToPath } from 'node:url';
import { systemOf } from './servers.mjs';

const PROBE = fileURLToPath(new URL('probe', import.meta.url));
const SCRIPT = `sh -c 'sleep 0.5; kill -SEGV $$' & exec "$0" serve "$1"`;

export const system = systemOf('crashing-child', {
  processes: ({ data }) => [{ name: 'probe', command: ['sh', '-c', SCRIPT, PROBE, `${data}/file`] }],
});
