// The common part of the two systems: one HTTP server whose only register is always empty.
import { CONNECTION_ERRORS, failedBy } from 'momus';

export function systemOf(name, deployment) {
  return {
    name,
    about: 'a server with an empty register',
    assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
    guarantees: { safety: ['linearizable'], liveness: [] },
    serves: { register: ['read'] },
    deploy: () => ({
      requires: [],
      nodes: { default: 1, min: 1, max: 1 },
      startsWithin: 5e9,
      ready: async ({ address }) => (await fetch(`http://${address}:8080/`)).ok,
      newClient: ({ nodes: [{ address }] }) => ({
        async open() {},
        async invoke() {
          try {
            return { type: 'ok', value: await (await fetch(`http://${address}:8080/`)).json() };
          } catch (error) {
            return failedBy(error, CONNECTION_ERRORS, { reads: true });
          }
        },
        async close() {},
      }),
      ...deployment,
    }),
  };
}
