// The server makes many system calls whenever it starts.
import { fileURLToPath } from 'node:url';
import { systemOf } from './servers.mjs';

const PROBE = fileURLToPath(new URL('probe', import.meta.url));
const SCRIPT = 'rmdir("/node/data/$_") for 1..6000; exec @ARGV';

export const system = systemOf('busy-start', {
  processes: ({ data }) => [
    { name: 'probe', command: ['perl', '-e', SCRIPT, PROBE, 'serve', `${data}/file`] },
  ],
});
