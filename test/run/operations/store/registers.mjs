// Registers in the clients' memory. After a restore, n2 cannot read the first key; the nodes after n2 never serve any.
import { system as store } from './store.mjs';

export const system = {
  ...store,
  name: 'registers',
  serves: { register: ['read', 'write'] },
  deploy(options) {
    const values = new Map();
    let restored = [];
    const run = async () => {
      restored = [...values.keys()].slice(0, 1);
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
            if (node === 'n2' && restored.includes(key)) return { type: 'fail', error: 'bad index' };
            if (f === 'write') values.set(key, value);
            return { type: 'ok', value: values.get(key) ?? null };
          },
          async close() {},
        };
      },
    };
  },
};
