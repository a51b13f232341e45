import { fileURLToPath } from 'node:url';
import { systemOf } from './servers.mjs';

const PROBE = fileURLToPath(new URL('probe', import.meta.url));

export const system = systemOf('traced-server', {
  processes: ({ data }) => [{ name: 'probe', command: [PROBE, 'serve', `${data}/file`] }],
});
