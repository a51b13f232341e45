// A correct register whose actor breaks an invariant of its own.
import { requestClient } from 'momus';
import { always } from 'momus/test';

export const system = {
  name: 'actors',
  about: 'one node that holds registers',
  assumes: { network: 'fair-loss', nodes: 'crash-stop', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { register: ['read', 'write'] },
  deploy: () => ({
    client: requestClient,
    program(context) {
      const values = new Map();
      return {
        onMessage() {},
        onRequest(request, { f, key, value }) {
          always('always@actor', false);
          if (f === 'write') values.set(key, value);
          context.reply(request, { type: 'ok', value: values.get(key) ?? null });
        },
      };
    },
  }),
};
