// biome-ignore lint/suspicious/noExplicitAny: any function at all
export type AnyFunction = (...args: any[]) => any;
// biome-ignore lint/suspicious/noExplicitAny: any class at all
type AnyClass = abstract new (...args: any[]) => any;

/** Builds the replacement of a function. `call` is the function's name as users write it. */
export type Replacer = (original: AnyFunction, call: string) => AnyFunction;

/** Maps each original function to its replacement, so that aliases (`timers.setTimeout` and the global `setTimeout`) stay identical. */
const REPLACEMENTS = new WeakMap<object, object>();

/** Replaces a function of `owner` or of its prototypes. Does nothing if there is no such function. */
export function replaceFunction(owner: object, name: string, call: string, replacer: Replacer): void {
  /** Finds a property on `owner` or its prototypes and, if it is configurable, merges the result of `change` into its descriptor. */
  redefine(owner, name, ({ value, get }) => {
    if (typeof value === 'function') return { value: replacementOf(value, call, replacer) };
    return get && { get: wrapGetter(get, (f) => replacementOf(f, call, replacer)) };
  });
}

/** Replaces the getter of a property of `owner` or of its prototypes. */
export function replaceGetter(owner: object, name: string, call: string, replacer: Replacer): void {
  redefine(owner, name, ({ get }) => get && { get: replacementOf(get, call, replacer) });
}

/** Replaces a class by a proxy. */
export function replaceClass(owner: object, name: string, handler: ProxyHandler<AnyClass>): void {
  const proxyOf = (original: AnyClass) =>
    REPLACEMENTS.get(original) ?? remember(original, new Proxy(original, handler));
  redefine(owner, name, ({ value, get }) => {
    if (typeof value === 'function') return { value: proxyOf(value) };
    // Some classes are loaded lazily by a getter.
    return get && { get: wrapGetter(get, (f) => proxyOf(f as unknown as AnyClass)) };
  });
}

/** Builds a replacement with the name, the length and the other properties of the original. */
function replacementOf(original: AnyFunction, call: string, replacer: Replacer): AnyFunction {
  const cached = REPLACEMENTS.get(original);
  if (cached !== undefined) return cached as AnyFunction;
  // Function-valued properties are replaced too, such as `process.hrtime.bigint` and the promisified form of `setTimeout`.
  return copyProperties(original, remember(original, replacer(original, call)), (property, key) =>
    replacementOf(property, typeof key === 'string' ? `${call}.${key}` : call, replacer),
  );
}

/** Wraps a getter so that any function that it returns is replaced. */
function wrapGetter(original: AnyFunction, replacement: (f: AnyFunction) => object): AnyFunction {
  const { getter } = {
    getter(this: unknown): unknown {
      const value: unknown = Reflect.apply(original, this, []);
      return typeof value === 'function' ? replacement(value as AnyFunction) : value;
    },
  };
  return copyProperties(original, getter);
}

function copyProperties(
  from: AnyFunction,
  to: AnyFunction,
  mapFunction: (property: AnyFunction, key: string | symbol) => AnyFunction = (property) => property,
): AnyFunction {
  for (const key of Reflect.ownKeys(from)) {
    const descriptor = Object.getOwnPropertyDescriptor(from, key)!;
    const { get, value } = descriptor;
    const mapValue = (property: unknown) =>
      typeof property === 'function' && key !== 'prototype'
        ? mapFunction(property as AnyFunction, key)
        : property;
    Object.defineProperty(to, key, {
      ...descriptor,
      ...(get === undefined ? { value: mapValue(value) } : { get: () => mapValue(get.call(from)) }),
    });
  }
  return to;
}

function remember<T extends object>(original: object, replacement: T): T {
  REPLACEMENTS.set(original, replacement);
  REPLACEMENTS.set(replacement, replacement);
  return replacement;
}

function redefine(
  owner: object,
  name: string,
  change: (descriptor: PropertyDescriptor) => PropertyDescriptor | undefined,
): void {
  let holder: object | null = owner;
  while (holder !== null && !Object.hasOwn(holder, name)) holder = Object.getPrototypeOf(holder);
  const descriptor = holder && Object.getOwnPropertyDescriptor(holder, name);
  const overrides = descriptor?.configurable && change(descriptor);
  if (holder && overrides) Object.defineProperty(holder, name, { ...descriptor, ...overrides });
}
