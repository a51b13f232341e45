// biome-ignore lint/suspicious/noExplicitAny: any function at all
export type AnyFunction = (...args: any[]) => any;
// biome-ignore lint/suspicious/noExplicitAny: any class at all
type AnyClass = abstract new (...args: any[]) => any;

/** Builds the replacement of a function. `call` is the function's name as users write it. */
export type Replacer = (original: AnyFunction, call: string) => AnyFunction;

/** Replacements by original, so that aliases, such as `timers.setTimeout` and the global `setTimeout`, stay identical. */
const REPLACEMENTS = new WeakMap<object, object>();

/** Replaces a function of `owner` or of its prototypes. Does nothing if there is no such function. */
export function replaceFunction(owner: object, name: string, call: string, stand: Replacer): void {
  redefine(owner, name, ({ value, get }) => {
    if (typeof value === 'function') return { value: replacementOf(value, call, stand) };
    return get && { get: wrapGetter(get, (f) => replacementOf(f, call, stand)) };
  });
}

/** Replaces the getter of a property of `owner` or of its prototypes. */
export function replaceGetter(owner: object, name: string, call: string, stand: Replacer): void {
  redefine(owner, name, ({ get }) => get && { get: replacementOf(get, call, stand) });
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
function replacementOf(original: AnyFunction, call: string, stand: Replacer): AnyFunction {
  const known = REPLACEMENTS.get(original);
  if (known !== undefined) return known as AnyFunction;
  // Function-valued properties are replaced too, such as `process.hrtime.bigint` and the promisified form of `setTimeout`.
  return copyProperties(original, remember(original, stand(original, call)), (property, key) =>
    replacementOf(property, typeof key === 'string' ? `${call}.${key}` : call, stand),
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
  changed: (property: AnyFunction, key: string | symbol) => AnyFunction = (property) => property,
): AnyFunction {
  for (const key of Reflect.ownKeys(from)) {
    const own = Object.getOwnPropertyDescriptor(from, key)!;
    const { get, value } = own;
    const part = (property: unknown) =>
      typeof property === 'function' && key !== 'prototype'
        ? changed(property as AnyFunction, key)
        : property;
    Object.defineProperty(to, key, {
      ...own,
      ...(get === undefined ? { value: part(value) } : { get: () => part(get.call(from)) }),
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
  change: (own: PropertyDescriptor) => PropertyDescriptor | undefined,
): void {
  let holder: object | null = owner;
  while (holder !== null && !Object.hasOwn(holder, name)) holder = Object.getPrototypeOf(holder);
  const own = holder && Object.getOwnPropertyDescriptor(holder, name);
  const changed = own?.configurable && change(own);
  if (holder && changed) Object.defineProperty(holder, name, { ...own, ...changed });
}
