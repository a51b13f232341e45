/** Creates an empty request class with the given name. Node's library adds the properties. */
export function requestClass(name: string): new () => object {
  return { [name]: class {} }[name]!;
}

/**
 * Coerces a port as Node's C++ does. The library passes on any value from the program; a callback, for example, becomes
 * 0.
 */
export function portOf(value: unknown): number {
  return Number(value) >>> 0;
}
