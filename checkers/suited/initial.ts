import type { Checker } from '../checker.ts';
import { type CounterOptions, counter } from '../counters/counter.ts';
import { pnCounter } from '../counters/pn-counter.ts';
import { ZERO_DEADLINE } from '../deadline.ts';
import { linearizable } from '../linearizable/linearizable.ts';
import type { ModelName } from '../linearizable/models/named.ts';
import { longFork } from '../registers/long-fork.ts';
import type { InitialValues } from '../transactions/input/initial-values.ts';
import { rwRegister } from '../transactions/rw-register.ts';
import { serializable } from '../transactions/serializable.ts';
import { isObject } from './vocabulary.ts';

/** Creates a checker for objects with these initial values, or returns undefined if it does not support them. */
type WithInitial = (initial: InitialValues) => Checker | undefined;

function counterWithInitial(create: (options: CounterOptions) => Checker): WithInitial {
  return ({ initial = null, initialKeys }) =>
    initialKeys === undefined && (initial === null || typeof initial === 'number')
      ? create({ initial: initial ?? 0 })
      : undefined;
}

/** Checkers that take initial values, by name. */
export const WITH_INITIAL = {
  'rw-register': rwRegister,
  serializable,
  'long-fork': longFork,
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
  return initial === null || SUPPORTS[model](initial) ? linearizable({ model, ...values }) : undefined;
}
