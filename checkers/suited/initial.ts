import { bank } from '../bank.ts';
import { balancesOf } from '../bank-totals.ts';
import { CAUSAL_LEVELS, causal, pram } from '../causal/causal.ts';
import { SESSION_GUARANTEES, sessionGuarantees } from '../causal/session-guarantees.ts';
import type { Checker } from '../checker.ts';
import { withInitialElements } from '../collections/initial-elements.ts';
import { type CounterOptions, counter } from '../counters/counter.ts';
import { pnCounter } from '../counters/pn-counter.ts';
import { ZERO_DEADLINE } from '../deadline.ts';
import { linearizable } from '../linearizable/linearizable.ts';
import type { ModelName } from '../linearizable/models/named.ts';
import { longFork } from '../registers/long-fork.ts';
import { regular } from '../registers/regular.ts';
import { convergence } from '../replicated/convergence.ts';
import { sequential } from '../sequential/sequential.ts';
import { set } from '../sets/set.ts';
import { setFull } from '../sets/set-full.ts';
import type { InitialValues } from '../transactions/input/initial-values.ts';
import { listAppend } from '../transactions/list-append.ts';
import type { ConsistencyModel } from '../transactions/models.ts';
import { rwRegister } from '../transactions/rw-register.ts';
import { serializable } from '../transactions/serializable.ts';
import { isCounterHistory, isObject, vocabularyOf } from './vocabulary.ts';

/** Creates a checker for objects with these initial values, or returns undefined if it does not support them. */
type WithInitial = (initial: InitialValues & { readonly model?: ConsistencyModel }) => Checker | undefined;

function counterWithInitial(create: (options: CounterOptions) => Checker): WithInitial {
  return ({ initial = null, initialKeys }) =>
    initialKeys === undefined && (initial === null || typeof initial === 'number')
      ? create({ initial: initial ?? 0 })
      : undefined;
}

function forCollections(create: (options: Parameters<WithInitial>[0]) => Checker): WithInitial {
  return (options) => {
    const values = [options.initial, ...Object.values(options.initialKeys ?? {})].filter(
      (value) => value != null,
    );
    if (values.length === 0) return create(options);
    return values.every(Array.isArray) ? withInitialElements(create(options), options) : undefined;
  };
}

/** For a checker that decides from the history whether its objects are registers or collections. */
function forAnyObject(create: (initial: InitialValues) => Checker): WithInitial {
  return (initial) => ({
    ...create(initial),
    check(history, options) {
      const { functions, micros } = vocabularyOf(history);
      const isCollection = (functions.has('add') && !isCounterHistory(history)) || micros.has('append');
      return (isCollection ? withInitialElements(create({}), initial) : create(initial)).check(
        history,
        options,
      );
    },
  });
}

function bankWithInitial({ initial, initialKeys }: InitialValues): Checker | undefined {
  if (initialKeys !== undefined) return undefined;
  if (initial == null) return bank();
  const amounts = balancesOf(initial)?.map(([, amount]) => amount);
  return amounts?.every((amount) => typeof amount === 'number')
    ? bank({ total: amounts.reduce((sum, amount) => sum + amount, 0) })
    : undefined;
}

/** Checkers that take initial values, by name. */
export const WITH_INITIAL = {
  'rw-register': rwRegister,
  serializable,
  'long-fork': longFork,
  regular,
  bank: bankWithInitial,
  ...Object.fromEntries(
    CAUSAL_LEVELS.map((level) => [level, forAnyObject((initial) => causal({ ...initial, level }))]),
  ),
  ...Object.fromEntries(
    SESSION_GUARANTEES.map((name) => [name, forAnyObject((initial) => sessionGuarantees([name], initial))]),
  ),
  'session-guarantees': forAnyObject((initial) => sessionGuarantees(SESSION_GUARANTEES, initial)),
  pram: forAnyObject(pram),
  sequential: forAnyObject(sequential),
  convergence: forAnyObject((initial) => convergence(ZERO_DEADLINE, initial)),
  set: forCollections(() => set()),
  'set-full': forCollections(() => setFull({ lastCallDecides: true })),
  'set-full-linearizable': forCollections(() => setFull({ linearizable: true })),
  'list-append': forCollections(({ model }) => listAppend({ model })),
  counter: counterWithInitial(counter),
  'pn-counter': counterWithInitial((options) => pnCounter(ZERO_DEADLINE, options)),
} as const satisfies Readonly<Record<string, WithInitial>>;

const isEmpty = (value: unknown): boolean => value === '' || (Array.isArray(value) && value.length === 0);

/** For each linearizability model, a predicate for the non-null initial values that it supports. */
const SUPPORTS: Readonly<Record<ModelName, (initial: unknown) => boolean>> = {
  register: () => true,
  'cas-register': () => true,
  'multi-register': () => true,
  counter: (initial) => typeof initial === 'number',
  semaphore: (initial) => typeof initial === 'number',
  bank: (initial) => isObject(initial) || Array.isArray(initial),
  'key-value': isEmpty,
  set: isEmpty,
  queue: isEmpty,
  stack: isEmpty,
  mutex: () => false,
};

/**
 * Creates the linearizability checker for a model with these initial values. Returns undefined if the model would
 * ignore them.
 */
export function linearizableFrom(model: ModelName, values: InitialValues): Checker | undefined {
  const { initial = null, initialKeys } = values;
  if (initialKeys !== undefined && model !== 'multi-register') return undefined;
  if (model === 'set' && !isEmpty(initial)) return forCollections(() => linearizable({ model }))(values);
  return supportsInitial(model, values) ? linearizable({ model, ...values }) : undefined;
}

/** Whether a model can start with these initial values. */
export function supportsInitial(model: ModelName, { initial = null, initialKeys }: InitialValues): boolean {
  if (initialKeys !== undefined && model !== 'multi-register') return false;
  return initial === null || SUPPORTS[model](initial);
}
