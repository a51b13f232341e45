// Its driver misnames the field `value`.
import { programClient } from 'momus/servers';
import { systemOf } from './servers.mjs';

export const system = systemOf('driven-server', {
  processes: () => [{ name: 'server', command: ['sleep', '1000'] }],
  ready: async () => true,
  newClient: programClient(['sh', '-c', `while read -r _; do echo '{"type":"ok","result":1}'; done`]),
});
