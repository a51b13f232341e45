import type { Binding } from '../realm/internals.ts';
import type { Owner } from './owner.ts';
import { withOverrides } from './pass-through.ts';

/**
 * `internalBinding('webstorage')`: the in-memory `sessionStorage`. `localStorage` is not
 * simulated, because Node provides it only with a flag that names its file.
 */
export function webStorage(_: Owner, real: Binding): Binding {
  /** https://html.spec.whatwg.org/multipage/webstorage.html#the-storage-interface */
  class Storage {
    constructor() {
      const items = new Map<string, string>();
      const isItemName = (name: string | symbol): name is string =>
        typeof name === 'string' && !(name in this);
      Object.defineProperty(this, ITEMS, { value: items, configurable: true });
      // biome-ignore lint/correctness/noConstructorReturn: items are properties too
      return new Proxy(this, {
        get: (target, name) => (isItemName(name) ? items.get(name) : Reflect.get(target, name, target)),
        set: (_, name, value) => isItemName(name) && items.set(name, String(value)) === items,
        has: (target, name) => items.has(String(name)) || name in target,
        deleteProperty: (_, name) => items.delete(String(name)) || true,
        ownKeys: () => [...items.keys()],
        getOwnPropertyDescriptor: (_, name) =>
          items.has(String(name))
            ? { value: items.get(String(name)), writable: true, enumerable: true, configurable: true }
            : undefined,
      });
    }

    get length(): number {
      return itemsOf(this).size;
    }

    key(index: number): string | null {
      return [...itemsOf(this).keys()][index] ?? null;
    }

    getItem(name: string): string | null {
      return itemsOf(this).get(String(name)) ?? null;
    }

    setItem(name: string, value: unknown): void {
      itemsOf(this).set(String(name), String(value));
    }

    removeItem(name: string): void {
      itemsOf(this).delete(String(name));
    }

    clear(): void {
      itemsOf(this).clear();
    }
  }
  return withOverrides(real, { Storage });
}

const ITEMS = Symbol('items');

function itemsOf(storage: object): Map<string, string> {
  return (storage as { [ITEMS]: Map<string, string> })[ITEMS];
}
