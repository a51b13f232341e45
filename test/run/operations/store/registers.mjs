// Registers in the clients' memory. A restore damages the first key as the variant says. Only n1 and n2 serve.
import { system as store } from './store.mjs';

export const system = {
  ...store,
  name: 'registers',
  serves: { register: ['read', 'write'] },
  deploy(options) {
    const values = new Map();
    const { variant } = options.parameters;
    let damaged;
    const run = async () => {
      [damaged] = values.keys();
      if (variant === 'vanishing') setTimeout(() => values.delete(damaged), 10_000);
      if (variant === 'decaying') setTimeout(() => values.set(damaged, -7), 10_000);
    };
    return {
      ...store.deploy(options),
      procedures: { restore: { about: 'restores a backup', losesWrites: true, run } },
      newClient() {
        let node;
        return {
          async open(id) {
            node = id;
          },
          async invoke({ f, key, value }) {
            if (node > 'n2') return { type: 'fail', error: 'not a replica' };
            const damage = key === damaged && variant;
            if ((damage === 'unreadable' && node === 'n2') || (damage === 'read-only' && f === 'write'))
              return { type: 'fail', error: 'bad index' };
            if (damage === 'split' && node === 'n2' && f === 'read') return { type: 'ok', value: null };
            if (f === 'write' && damage !== 'discarding') values.set(key, value);
            return { type: 'ok', value: values.get(key) ?? null };
          },
          async close() {},
        };
      },
    };
  },
};
