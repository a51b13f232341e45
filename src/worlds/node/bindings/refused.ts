import { worded } from '../../../core/world/semantics.ts';
import type { Binding } from '../realm/internals.ts';
import type { Owner } from './owner.ts';

/** The part of a process that it takes to refuse it something. */
type Refusing = Pick<Owner, 'realm' | 'refused' | 'kernel'>;

/** For what many programs only try while they load: they miss it if they ask later, or fail. */
export const ONLY_TRIED = () => true;

/** Error for a program that uses something which would reach outside the simulation. Reports it to its process; `isMissed`: see there. */
export function refusal(owner: Refusing, what: string, isMissed?: () => boolean): Error {
  owner.refused(what, isMissed);
  const message = `${what} can't be used in a simulation; programs on hosts have it when they are traced (on Linux, unless the world is sim)`;
  return new owner.realm.global.Error(worded(message, owner.kernel.semantics));
}

/** Makes a class whose constructor throws. */
export function refusedClass(owner: Refusing, what: string): Binding[string] {
  return class {
    constructor() {
      throw refusal(owner, what);
    }
  };
}

/** Makes a binding that packages may load, but whose functions and classes throw. */
export function unusable(what: string, isMissed?: () => boolean): (owner: Owner, real: Binding) => Binding {
  return (owner, real) => {
    // A function with a prototype, since the library reads those of classes.
    function refuse(): never {
      throw refusal(owner, what, isMissed);
    }
    const isCallable = (name: string) => typeof real[name] === 'function';
    return Object.fromEntries(
      Object.getOwnPropertyNames(real).map((name) => [name, isCallable(name) ? refuse : real[name]]),
    );
  };
}
