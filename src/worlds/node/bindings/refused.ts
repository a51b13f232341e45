import { UNSUPPORTED_API } from '../../../../histories/recorded-texts.ts';
import { worded } from '../../../core/world/semantics.ts';
import type { Binding } from '../realm/internals.ts';
import type { Owner } from './owner.ts';

/** The parts of a process needed to report an unsupported feature. */
type Refusing = Pick<Owner, 'realm' | 'refused' | 'kernel'>;

/**
 * An `isMissed` callback for features that many programs only probe while loading. Such a feature counts as needed only
 * if the program uses it later, or fails.
 */
export const OFTEN_PROBED = () => true;

/**
 * Creates the error for a feature that would escape the simulation, and reports it to the process. See `Owner.refused`
 * for `isMissed`.
 */
export function refusal(owner: Refusing, what: string, isMissed?: () => boolean): Error {
  owner.refused(what, isMissed);
  const message = `${what} ${UNSUPPORTED_API}; programs on hosts have it when they are traced (on Linux, unless the world is sim)`;
  return new owner.realm.global.Error(worded(message, owner.kernel.semantics));
}

/** Creates a class whose constructor throws an unsupported-feature error. */
export function refusedClass(owner: Refusing, what: string): Binding[string] {
  return class {
    constructor() {
      throw refusal(owner, what);
    }
  };
}

/** Creates a binding that packages may load, but whose functions and classes throw. */
export function unusable(what: string, isMissed?: () => boolean): (owner: Owner, real: Binding) => Binding {
  return (owner, real) => {
    // Not an arrow function, because the library reads the `prototype` of classes.
    function refuse(): never {
      throw refusal(owner, what, isMissed);
    }
    const isCallable = (name: string) => typeof real[name] === 'function';
    return Object.fromEntries(
      Object.getOwnPropertyNames(real).map((name) => [name, isCallable(name) ? refuse : real[name]]),
    );
  };
}
