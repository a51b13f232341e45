// Registers in the clients' memory. A restore damages the first key as the variant says. Only n1 and n2 serve.
import { system as store } from './store.mjs';

export const system = {
  ...store,
  name: 'registers',
  serves: { register: ['read', 'write', 'cas', 'delete'] },
  deploy(options) {
    const values = new Map();
    const { variant } = options.parameters;
    let damaged;
    let isOverwritten = false;
    const check = async () => (variant === 'corrupt' && damaged && !isOverwritten ? 'bad checksum' : null);
    const run = async () => {
      [damaged] = [...values].find(([, value]) => value !== null);
      if (variant === 'vanishing') setTimeout(() => values.delete(damaged), 10_000);
      if (variant === 'decaying') setTimeout(() => values.set(damaged, -7), 10_000);
    };
    return {
      ...store.deploy(options),
      integrity: { pages: { about: 'verifies checksums', check } },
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
            if ((damage === 'unreadable' && node === 'n2') || (damage === 'read-only' && f !== 'read'))
              return { type: 'fail', error: 'bad index' };
            if (damage === 'split' && node === 'n2' && f === 'read') return { type: 'ok', value: null };
            const current = values.get(key) ?? null;
            if (f === 'read') return { type: 'ok', value: current };
            if (f === 'cas' && (value[0] !== current || damage === 'mismatching'))
              return { type: 'fail', error: 'mismatch' };
            if (damage !== `discarding ${f} on ${node}`) values.set(key, f === 'cas' ? value[1] : value);
            if (key === damaged) isOverwritten = true;
            return { type: 'ok', value };
          },
          async close() {},
        };
      },
    };
  },
};
