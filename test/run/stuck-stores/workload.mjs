import { operations } from 'momus';
import { invariant } from 'momus/checkers';

/** Reads and unique updates, under any names. */
export const workload = {
  like: 'register',
  parameters: {
    names: { type: 'text', default: 'read write x', about: 'the two functions, and the prefix of keys' },
    keys: { type: 'integer', default: 3, min: 0, about: 'the number of keys' },
  },
  generator({ parameters: { names, keys } }) {
    const [read, update, prefix] = names.split(' ');
    let written = 0;
    return operations(({ random }) => ({
      ...(random.chance(0.5) ? { f: read, value: null } : { f: update, value: ++written }),
      ...(keys > 0 && { key: `${prefix}${random.int(keys)}` }),
    }));
  },
  checkers: () => [invariant('no value is negative', (all) => all.filter(({ result }) => result < 0))],
};
