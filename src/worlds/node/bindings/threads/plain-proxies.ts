const PROXIES = new WeakSet<object>();

/**
 * Makes messages and `structuredClone` copy a proxy as a plain object. The simulated `process.env` needs this: it is a
 * proxy, which native code would refuse to clone.
 */
export function copiedAsPlain<T extends object>(proxy: T): T {
  PROXIES.add(proxy);
  return proxy;
}

/** Returns a plain copy of a proxy registered with `copiedAsPlain`, or undefined for other objects. */
export function plainCopyOf(object: object): object | undefined {
  return PROXIES.has(object) ? { ...object } : undefined;
}
