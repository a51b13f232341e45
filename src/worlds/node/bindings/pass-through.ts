import type { Binding } from '../realm/internals.ts';

/** Names of functions that would change settings of the host. */
const CHANGES_HOST = /^(set[A-Z]|setup)/;

/** Copies a real binding, replacing the functions that would change the host's settings with no-ops. */
export function passThrough(real: Binding): Binding {
  const copy: Binding = {};
  for (const name of Reflect.ownKeys(real)) {
    const descriptor = Object.getOwnPropertyDescriptor(real, name)!;
    const isSetter =
      typeof name === 'string' && CHANGES_HOST.test(name) && typeof descriptor.value === 'function';
    Object.defineProperty(copy, name, {
      ...descriptor,
      ...(isSetter ? { value: () => {} } : {}),
      configurable: true,
      ...('value' in descriptor ? { writable: true } : {}),
    });
  }
  return copy;
}

/** Copies a real binding with some of its properties replaced. */
export function withOverrides(real: Binding, overrides: Binding): Binding {
  const copy = passThrough(real);
  for (const name of Reflect.ownKeys(overrides)) replace(copy, name, overrides[name]);
  return copy;
}

export function replace(binding: Binding, name: PropertyKey, value: unknown): void {
  Object.defineProperty(binding, name, { value, writable: true, configurable: true, enumerable: true });
}
