import { UNSUPPORTED_API } from '../../../../histories/recorded-texts.ts';
import type { Binding } from '../realm/internals.ts';
import type { Owner } from './owner.ts';

/** The parts of a process needed to report an unsupported feature. */
type ReportingProcess = Pick<Owner, 'realm' | 'refused'>;

/**
 * An `isMissed` callback for features that many programs only probe while loading. The feature counts as needed only if
 * the program uses it after loading, or fails.
 */
export const OFTEN_PROBED = () => true;

/** Creates the error for an unsupported feature, and reports the use to the process. See `Owner.refused` for `isMissed`. */
export function unsupportedFeatureError(
  owner: ReportingProcess,
  feature: string,
  isMissed?: () => boolean,
): Error {
  owner.refused(feature, isMissed);
  const message = `${feature} ${UNSUPPORTED_API}; programs on hosts have it when they are traced (on Linux, unless the world is sim)`;
  return new owner.realm.global.Error(message);
}

/** Creates a class whose constructor throws an unsupported-feature error. */
export function unsupportedClass(owner: ReportingProcess, feature: string): Binding[string] {
  return class {
    constructor() {
      throw unsupportedFeatureError(owner, feature);
    }
  };
}

/** Creates functions that throw an unsupported-feature error. `features` maps the name of each function to its feature. */
export function unsupportedFunctions(
  owner: ReportingProcess,
  features: Readonly<Record<string, string>>,
): Binding {
  const refuse = (feature: string) => (): never => {
    throw unsupportedFeatureError(owner, feature);
  };
  return Object.fromEntries(Object.entries(features).map(([name, feature]) => [name, refuse(feature)]));
}

/** Creates a binding that packages may load, but whose functions and classes throw. */
export function unsupportedBinding(
  feature: string,
  isMissed?: () => boolean,
): (owner: Owner, real: Binding) => Binding {
  return (owner, real) => {
    // Not an arrow function, because the library reads the `prototype` of classes.
    function refuse(): never {
      throw unsupportedFeatureError(owner, feature, isMissed);
    }
    const isCallable = (name: string) => typeof real[name] === 'function';
    return Object.fromEntries(
      Object.getOwnPropertyNames(real).map((name) => [name, isCallable(name) ? refuse : real[name]]),
    );
  };
}
