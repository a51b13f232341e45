import type { History } from '../../histories/history.ts';
import type { Checker } from '../checker.ts';
import { withInitialElements } from '../collections/initial-elements.ts';
import { requireKnownOptions } from '../known-options.ts';
import type { InitialValues } from './input/initial-values.ts';
import { listAppend } from './list-append.ts';
import type { ConsistencyModel } from './models.ts';
import { rwRegister } from './rw-register.ts';

/** Options of `serializable`. */
export interface SerializableOptions extends InitialValues {
  /** The consistency model to check. Default `strict-serializable`. */
  readonly model?: ConsistencyModel | undefined;
}

/** Checks transactions with `listAppend` or `rwRegister`, depending on the first write in the history. */
export function serializable(options: SerializableOptions = {}): Checker {
  requireKnownOptions('serializable', options, { initial: 0, initialKeys: 0, model: 0 });
  const checkers = { append: listAppend({ model: options.model }), w: rwRegister(options) };
  return {
    name: 'serializable',
    about: `transactions over lists or registers, against ${options.model ?? 'strict-serializable'}`,
    looksAt: ['txn'],
    check(history, checkOptions) {
      const kind = firstWrite(history);
      if (kind === 'append' && (options.initial != null || options.initialKeys !== undefined))
        return withInitialElements(checkers.append, options).check(history, checkOptions);
      return checkers[kind].check(history, checkOptions);
    },
  };
}

function firstWrite(history: History): 'append' | 'w' {
  const txn = history.fCode('txn');
  for (let i = 0; i < history.length; i++) {
    const value = history.value(i);
    if (history.f[i] !== txn || !Array.isArray(value)) continue;
    for (const micro of value as readonly unknown[]) {
      const kind = Array.isArray(micro) ? (micro[0] as unknown) : undefined;
      if (kind === 'append' || kind === 'w') return kind;
    }
  }
  return 'w';
}
