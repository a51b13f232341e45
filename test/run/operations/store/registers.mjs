// Registers in the clients' memory. A restore damages the first key as the variant says. Only n1 and n2 serve.
// A harmless trait may follow a plus sign.
import { system as store } from './store.mjs';

export const system = {
  ...store,
  name: 'registers',
  serves: { register: ['read', 'write', 'cas', 'delete'] },
  deploy(options) {
    const values = new Map();
    const [variant, trait] = options.parameters.variant.split('+');
    let damaged;
    const gap = { throttled: 1000, rationed: 50_000 }[trait] ?? 0;
    let began;
    let lastRequest = 0;
    let isOverwritten = false;
    const check = async () => (variant === 'corrupt' && damaged && !isOverwritten ? 'bad checksum' : null);
    const run = async () => {
      [damaged] = [...values].find(([, value]) => value !== null);
      if (variant === 'dropped') values.delete(damaged);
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
          async invoke({ f, key: name, value }) {
            const key = variant === 'keyless' ? 'only' : name;
            if (node > 'n2' && variant === 'usurping' && damaged && f === 'read')
              return { type: 'ok', value: null };
            if (node > 'n2') return { type: 'fail', error: 'not a replica' };
            began ??= Date.now();
            if (Date.now() > began + 3000 && Date.now() < lastRequest + gap)
              return { type: 'fail', error: 'quota exceeded' };
            lastRequest = Date.now();
            const damage = key === damaged && variant;
            if ((damage === 'unreadable' && node === 'n2') || (damage === 'read-only' && f !== 'read'))
              return { type: 'fail', error: 'bad index' };
            if (damage === 'split' && node === 'n2' && f === 'read') return { type: 'ok', value: null };
            const current = values.get(key) ?? null;
            if (f === 'read' && trait === 'not-found' && current === null)
              return { type: 'fail', error: `no key ${key}` };
            if (f === 'read') return { type: 'ok', value: current };
            if (variant === 'closed' && damaged && !values.has(key))
              return { type: 'fail', error: 'no slot' };
            if (f === 'cas' && ((value[0] !== current && damage !== 'matching') || damage === 'mismatching'))
              return { type: 'fail', error: 'mismatch' };
            if (damage === 'lagging') setTimeout(() => values.set(key, f === 'cas' ? value[1] : value), 200);
            else if (damage !== `discarding ${f} on ${node}`) values.set(key, f === 'cas' ? value[1] : value);
            if (damage === 'reverting') setTimeout(() => values.delete(key), 10_000);
            if (key === damaged) isOverwritten = true;
            return { type: 'ok', value };
          },
          async close() {},
        };
      },
    };
  },
};
