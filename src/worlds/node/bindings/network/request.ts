// Helpers for the simulator's replacements of Node's native network bindings (TCP, UDP, pipes and DNS).

/**
 * Creates an empty class that replaces a native request class, such as `TCPConnectWrap`. Node's JavaScript code sets
 * the properties of each request.
 */
export function requestClass(name: string): new () => object {
  // An anonymous class takes its name from the property key.
  return { [name]: class {} }[name]!;
}

/**
 * Coerces a port to an unsigned integer, as the native bindings do. Node's JavaScript code can pass any value here; a
 * function, for example, becomes 0.
 */
export function portOf(value: unknown): number {
  return Number(value) >>> 0;
}
