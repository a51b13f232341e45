// Registers in the clients' memory. A restore damages the first key as the variant says. Harmless traits follow it, each after a plus sign.
import { system as store } from './store.mjs';

const numberOf = (name) => Number(name.replace(/\D/g, ''));

/** Returns whether a request is admitted: 20 per second, from the end of the workload on. */
function limiter(traits) {
  const log = [];
  let began;
  return () => {
    began ??= Date.now();
    if (!traits.includes('throttled') || Date.now() < began + 3000) return true;
    return !(log.at(-20) > Date.now() - 1000) && log.push(Date.now()) > 0;
  };
}

export const system = {
  ...store,
  name: 'registers',
  serves: { register: ['read', 'write', 'cas', 'delete'] },
  deploy(options) {
    const values = new Map();
    const [variant, ...traits] = options.parameters.variant.split('+');
    const admits = limiter(traits);
    let damaged;
    let isOverwritten = false;
    let restoredAt;
    let hasUpdates = false;
    const check = async () => (variant === 'corrupt' && damaged && !isOverwritten ? 'bad checksum' : null);
    const run = async () => {
      [damaged] = [...values].find(([, value]) => value !== null);
      restoredAt = Date.now();
      if (variant === 'dropped') values.delete(damaged);
      if (variant === 'decaying') setTimeout(() => values.set(damaged, -7), 10_000);
    };
    const move = async (node, { stop, erase }) => {
      await stop(node);
      const erased = erase(node);
      if (variant === 'lossy move') values.delete('x0');
      await erased;
    };
    const serves = (node, key) => {
      if (traits.includes('sharded')) return numberOf(key) % 2 === numberOf(node) - 1;
      if (traits.includes('leader')) return node === (damaged ? 'n1' : 'n2');
      if (traits.includes('rotating')) return numberOf(node) % 2 === Math.floor(Date.now() / 121_000) % 2;
      return node <= 'n2';
    };
    const fail = (error, detail = '') => ({ type: 'fail', error: error + detail });
    const refusesNewKey = (key) =>
      (variant === 'closed' && damaged) ||
      (variant === 'shard' && damaged && numberOf(key) % 5 === 1) ||
      (traits.includes('small') && values.size >= 24) ||
      (traits.includes('fixed') && numberOf(key) > 2);
    const invoke = (node, { f, key: name, value }) => {
      const key = variant === 'keyless' ? 'only' : name;
      if (!serves(node, key) && variant === 'usurping' && damaged && f === 'read')
        return { type: 'ok', value: null };
      if (!serves(node, key) && variant === 'second leader' && damaged && f === 'write')
        return { type: 'ok', value };
      if (!serves(node, key)) return fail('not a replica');
      if (!admits()) return fail('quota exceeded');
      const damage = key === damaged && variant;
      if ((damage === 'unreadable' && node === 'n2') || (damage === 'read-only' && f !== 'read'))
        return fail('bad index');
      if (damage === 'read-only on n2' && node === 'n2' && f !== 'read') return fail('bad index');
      if (damage === 'freezing' && f !== 'read' && Date.now() > restoredAt + 50_000) return fail('bad index');
      if (damage === 'split' && node === 'n2' && f === 'read') return { type: 'ok', value: null };
      const current = values.get(key) ?? null;
      if (f === 'read' && traits.includes('not-found') && current === null) return fail('no key', ` ${key}`);
      if (f === 'read')
        return { type: 'ok', value: traits.includes('strings') ? current && String(current) : current };
      if (variant === 'clearing' && damaged && !hasUpdates && f === 'write') values.clear();
      hasUpdates ||= damaged !== undefined && f === 'write';
      if (variant === 'uncreating' && damaged && f === 'cas' && !values.has(key))
        return { type: 'fail', error: 'mismatch' };
      if (!values.has(key) && refusesNewKey(key)) return fail('no slot');
      if (traits.includes('strict') && f !== 'write' && current === null) return fail('no key', ` ${key}`);
      const ignoresExpected = damage === 'matching' || (traits.includes('upsert') && !values.has(key));
      if (f === 'cas' && ((value[0] !== current && !ignoresExpected) || damage === 'mismatching')) {
        if (damage === 'applying') values.set(key, value[1]);
        return { type: 'fail', error: 'mismatch' };
      }
      if (damage !== `discarding ${f} on ${node}`) values.set(key, f === 'cas' ? value[1] : value);
      if (damage === 'reverting') setTimeout(() => values.delete(key), 10_000);
      if (key === damaged) isOverwritten = true;
      return { type: 'ok', value };
    };
    return {
      ...store.deploy(options),
      integrity: { pages: { about: 'verifies checksums', check } },
      procedures: variant.endsWith('move')
        ? { move: { about: 'replaces a disk', run: move } }
        : { restore: { about: 'restores a backup', losesWrites: true, run } },
      newClient() {
        let node;
        return {
          async open(id) {
            node = id;
          },
          invoke: async (op) => invoke(node, op),
          async close() {},
        };
      },
    };
  },
};
