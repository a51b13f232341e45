const PROXIES = new WeakSet<object>();

/** Lets messages and `structuredClone` copy a proxy as a plain object. Native code rejects proxies, but copies the real `process.env`. */
export function copiedAsPlain<T extends object>(proxy: T): T {
  PROXIES.add(proxy);
  return proxy;
}

/** Returns a plain copy of a proxy registered with `copiedAsPlain`, or undefined for other objects. */
export function plainCopyOf(object: object): object | undefined {
  return PROXIES.has(object) ? { ...object } : undefined;
}
