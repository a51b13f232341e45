// Its driver misnames the field `value`. The client records a protocol error, which would otherwise end the test.
import { programClient } from 'momus/servers';
import { systemOf } from './servers.mjs';

export const system = systemOf('driven-server', {
  processes: () => [{ name: 'server', command: ['sleep', '1000'] }],
  ready: async () => true,
  newClient(context) {
    const client = programClient(['sh', '-c', `while read -r _; do echo '{"type":"ok","result":1}'; done`])(
      context,
    );
    return {
      ...client,
      invoke: (op) => client.invoke(op).catch(({ name }) => ({ type: 'fail', error: name })),
    };
  },
});
