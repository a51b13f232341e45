import type { Untyped } from '../realm/internals.ts';
import type { Owner } from './owner.ts';

/**
 * Lets callbacks that Node's library sets on native objects enter the process. The event loop of the host may call them, too; once the
 * process has ended they are dropped.
 */
export function entering(owner: Owner, { prototype }: Untyped, names: readonly string[]): void {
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
