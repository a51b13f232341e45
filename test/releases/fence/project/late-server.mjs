// A set that shows each element only once the next element has been added.
import { systemOf } from './servers.mjs';

const elements = [];

export const system = {
  ...systemOf('late-server', {
    processes: () => [{ name: 'idle', command: ['node', '-e', 'setInterval(() => {}, 1e9)'] }],
    ready: async () => true,
    newClient: () => ({
      async open() {},
      async invoke({ f, value }) {
        if (f === 'add') elements.push(value);
        return { type: 'ok', value: f === 'add' ? value : [...new Set(elements.slice(0, -1))] };
      },
      async close() {},
    }),
  }),
  serves: { set: ['add', 'read'] },
};
