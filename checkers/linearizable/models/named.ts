import type { InitialValues } from '../../transactions/input/initial-values.ts';
import type { AnyModel } from '../model.ts';
import { bankModel } from './bank.ts';
import { queueModel, stackModel } from './containers.ts';
import { counterFrom, counterModel } from './counter.ts';
import { keyValueModel } from './key-value.ts';
import { mutexModel, ownedSemaphoreModel } from './lock.ts';
import { multiRegisterModel } from './multi-register.ts';
import { setModel } from './set.ts';

/**
 * The names of the built-in models. `register` and `cas-register` are the same model, with `read`, `write`
 * and `cas`.
 */
export const MODEL_NAMES = [
  'register',
  'cas-register',
  'multi-register',
  'key-value',
  'counter',
  'bank',
  'set',
  'queue',
  'stack',
  'mutex',
  'semaphore',
] as const;

/** The name of a built-in model. */
export type ModelName = (typeof MODEL_NAMES)[number];

/**
 * Returns the model with this name, or undefined for registers, which have their own checker. A semaphore has
 * `initial` permits, one by default.
 */
export function namedModel(
  name: ModelName,
  initial: unknown,
  initialKeys?: InitialValues['initialKeys'],
): AnyModel | undefined {
  switch (name) {
    case 'register':
    case 'cas-register':
      return undefined;
    case 'multi-register':
      return multiRegisterModel(initial, initialKeys);
    case 'key-value':
      return keyValueModel;
    case 'counter':
      return typeof initial === 'number' ? counterFrom(initial) : counterModel;
    case 'bank':
      return bankModel(initial);
    case 'set':
      return setModel;
    case 'queue':
      return queueModel;
    case 'stack':
      return stackModel;
    case 'mutex':
      return mutexModel;
    case 'semaphore':
      return ownedSemaphoreModel(typeof initial === 'number' ? initial : 1);
  }
}
