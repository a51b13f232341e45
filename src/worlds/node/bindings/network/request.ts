/** Makes an empty class of requests, to which Node's library adds properties. */
export function requestClass(name: string): new () => object {
  return { [name]: class {} }[name]!;
}

/** Converts a port as C++ does: the library passes on any value that a program gave, and a callback becomes 0. */
export function portOf(given: unknown): number {
  return Number(given) >>> 0;
}
