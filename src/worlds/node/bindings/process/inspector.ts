import type { Binding } from '../../realm/internals.ts';
import type { Owner } from '../owner.ts';
import { passThrough } from '../pass-through.ts';
import { unsupportedBinding } from '../unsupported.ts';

/**
 * `internalBinding('config')`: `hasInspector` is false while Node's library boots, and true afterwards, so that
 * programs can ask whether an inspector is open.
 */
export function config(owner: Owner, real: Binding): Binding {
  return Object.defineProperty(passThrough(real), 'hasInspector', { get: () => owner.hasBegun });
}

/** `internalBinding('inspector')`: reports that no inspector is attached. Opening a session is not supported. */
export function inspector(owner: Owner, real: Binding): Binding {
  const console = Object.fromEntries(Object.keys(real.console).map((name) => [name, () => {}]));
  return {
    ...unsupportedBinding('node:inspector')(owner, real),
    url: () => undefined,
    isEnabled: () => false,
    console,
  };
}
