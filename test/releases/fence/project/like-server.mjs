// A user's workload, and a system whose reads return the workload that it was deployed for.
import { operations } from 'momus';
import { system as base } from './diverging-server.mjs';

export const workload = {
  like: 'set',
  generator: () => operations(() => ({ f: 'read', value: null })),
  checkers: () => [],
};

export const system = {
  ...base,
  name: 'like-server',
  deploy: (options) => ({
    ...base.deploy(options),
    newClient: () => ({
      async open() {},
      invoke: async () => ({ type: 'ok', value: [options.workload] }),
      async close() {},
    }),
  }),
};
