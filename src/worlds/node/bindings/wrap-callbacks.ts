import type { Untyped } from '../realm/internals.ts';
import type { Owner } from './owner.ts';

/**
 * Wraps the named callback properties of a native class so that the callbacks run inside `owner.enter`, even when the
 * host's event loop calls them. Callbacks are dropped after the process has exited.
 */
export function wrapCallbacks(owner: Owner, { prototype }: Untyped, names: readonly string[]): void {
  for (const name of names) {
    const callbacks = new WeakMap<object, Untyped>();
    Object.defineProperty(prototype, name, {
      get(this: object) {
        const callback = callbacks.get(this);
        return callback && ((...args: unknown[]) => owner.enter(() => callback.apply(this, args)));
      },
      set(this: object, callback: Untyped) {
        callbacks.set(this, callback);
      },
    });
  }
}
