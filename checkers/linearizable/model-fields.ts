import { UsageError } from '../../src/core/errors/usage-error.ts';
import { didYouMean } from '../../src/core/text/did-you-mean.ts';
import type { Model } from './model.ts';

const FIELDS = Object.keys({
  name: 0,
  init: 0,
  step: 0,
  equal: 0,
  partition: 0,
  hash: 0,
  describe: 0,
  effect: 0,
  rulesOut: 0,
  additive: 0,
  towards: 0,
  refuses: 0,
} satisfies Record<keyof Model<unknown>, 0>);

/** Copies the fields that Momus knows. Unlike a spread, it includes the methods of a class, and binds them to the model. */
export function knownFieldsOf<M extends object>(model: M): M {
  const entries = FIELDS.map((name) => [name, Reflect.get(model, name)]).filter(
    ([, value]) => value !== undefined,
  );
  return Object.fromEntries(
    entries.map(([name, value]) => [name, typeof value === 'function' ? value.bind(model) : value]),
  );
}

/**
 * Throws if a function of a model seems to be a misspelling of a function that the model lacks. A model may also have data and functions
 * of its own: a function counts as such if its name begins with `_`, or if the model's code uses it.
 */
export function rejectMisspeltFields(factory: string, model: object): void {
  const functions = functionsOf(model);
  const missing = FIELDS.filter((name) => name !== 'name' && !(name in model));
  for (const name of functions.keys()) {
    const hint =
      FIELDS.includes(name) || name.startsWith('_') || name in Object.prototype
        ? ''
        : didYouMean(name, missing);
    if (hint !== '' && !functions.values().some((code) => code.split(/(?=\.)|[^\w$.]/).includes(`.${name}`)))
      throw new UsageError(
        `${factory}: a model has no field "${name}"${hint}; if it is your own function, name it "_${name}"`,
      );
  }
}

/** The source code of an object's functions by name, including inherited ones. */
function functionsOf(object: object): Map<string, string> {
  const functions = new Map<string, string>();
  for (let owner: object | null = object; owner !== null; owner = Object.getPrototypeOf(owner))
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(owner)))
      if (typeof value === 'function') functions.set(name, String(value));
  return functions;
}
