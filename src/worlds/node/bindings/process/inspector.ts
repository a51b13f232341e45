import type { Binding } from '../../realm/internals.ts';
import { lent } from '../lent.ts';
import type { Owner } from '../owner.ts';
import { unusable } from '../refused.ts';

/** `internalBinding('config')`: there is an inspector for programs, which may ask whether one is open, but none for Node's library while it starts. */
export function config(owner: Owner, real: Binding): Binding {
  return Object.defineProperty(lent(real), 'hasInspector', { get: () => owner.hasBegun });
}

/** `internalBinding('inspector')`: nobody inspects a simulated process, and no session can be opened. */
export function inspector(owner: Owner, real: Binding): Binding {
  const console = Object.fromEntries(Object.keys(real.console).map((name) => [name, () => {}]));
  return {
    ...unusable('node:inspector')(owner, real),
    ...{ url: () => undefined, isEnabled: () => false, console },
  };
}
