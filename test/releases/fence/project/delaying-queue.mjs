// A queue on one node that delivers each element five seconds after its enqueue.
import { systemOf } from './servers.mjs';

const jobs = [];

export const system = {
  ...systemOf('delaying-queue', {
    processes: () => [{ name: 'idle', command: ['node', '-e', 'setInterval(() => {}, 1e9)'] }],
    ready: async () => true,
    newClient: () => ({
      async open() {},
      async invoke({ f, value }) {
        if (f === 'enqueue') jobs.push({ value, due: Date.now() + 5000 });
        else if (jobs[0]?.due <= Date.now()) return { type: 'ok', value: jobs.shift().value };
        return f === 'enqueue' ? { type: 'ok' } : { type: 'fail', error: 'empty' };
      },
      async close() {},
    }),
  }),
  guarantees: { safety: [], liveness: [] },
  serves: { queue: ['enqueue', 'dequeue'] },
};
