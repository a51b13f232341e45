import { failedBy } from 'momus';
import { system as store } from './store.mjs';

/** Registers whose client has its own name for a failed comparison. After one second, updates may fail for good. */
export const system = {
  ...store,
  serves: { register: ['read', 'write', 'cas'] },
  guarantees: { safety: ['linearizable'], liveness: ['progress'] },
  parameters: {
    declares: { type: 'boolean', default: true, about: 'whether it declares its error as a rejection' },
    stuck: { type: 'boolean', default: false, about: 'whether it stops writing' },
  },
  deploy({ parameters: { declares, stuck } }) {
    const data = new Map();
    const table = [
      { match: 'E42', name: 'other-value', definite: true, ...(declares && { rejection: 'condition' }) },
    ];
    let began;
    async function invoke({ f, key, value }) {
      began ??= Date.now();
      const current = data.get(key) ?? null;
      if (f === 'read') return { type: 'ok', value: current };
      if (f === 'cas' && current !== value[0]) return failedBy(new Error('E42'), table);
      if (stuck && Date.now() > began + 1e3) return { type: 'fail', error: 'unavailable' };
      data.set(key, f === 'cas' ? value[1] : value);
      return { type: 'ok' };
    }
    const newClient = () => ({ async open() {}, invoke, async close() {} });
    return { ...store.deploy({ parameters: { way: 'everything hangs' } }), newClient };
  },
};
