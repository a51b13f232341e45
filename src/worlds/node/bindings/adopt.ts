import { types } from 'node:util';
import type { BootingRealm } from '../realm/realm.ts';

/** Built-in classes that can occur in cloned data, most specific first. */
const BUILTIN_CLASSES: readonly (readonly [name: string, is: (value: object) => boolean])[] = [
  ['Array', Array.isArray],
  ['Map', types.isMap],
  ['Set', types.isSet],
  ['Date', types.isDate],
  ['RegExp', types.isRegExp],
  ['ArrayBuffer', types.isArrayBuffer],
  ['SharedArrayBuffer', types.isSharedArrayBuffer],
  ['DataView', types.isDataView],
  ['Number', types.isNumberObject],
  ['String', types.isStringObject],
  ['Boolean', types.isBooleanObject],
  ['BigInt', types.isBigIntObject],
];

/**
 * Gives the objects of a fresh clone the prototypes of a realm, and returns the clone. Native code creates clones in
 * the host's realm, so `instanceof` would otherwise fail in a simulated process.
 */
export function adopt<T>(realm: Pick<BootingRealm, 'global' | 'requireBuiltin'>, copy: T): T {
  const seen = new Set<object>();
  const visit = (value: unknown): void => {
    if (typeof value !== 'object' || value === null || seen.has(value)) return;
    seen.add(value);
    const prototype = prototypeFor(value, realm);
    if (prototype !== undefined) Object.setPrototypeOf(value, prototype);
    if (types.isMap(value)) for (const entry of value) entry.forEach(visit);
    else if (types.isSet(value)) value.forEach(visit);
    else if (ArrayBuffer.isView(value)) visit(value.buffer);
    else for (const part of Object.values(value)) visit(part);
  };
  visit(copy);
  return copy;
}

/** Returns the realm's prototype for a value. Returns undefined if the value needs no new prototype. */
function prototypeFor(
  value: object,
  { global, requireBuiltin }: Pick<BootingRealm, 'global' | 'requireBuiltin'>,
): object | undefined {
  if (Buffer.isBuffer(value)) return requireBuiltin!('internal/buffer').FastBuffer.prototype;
  const name = builtinClassName(value);
  return name === undefined ? undefined : global[name].prototype;
}

function builtinClassName(value: object): string | undefined {
  if (Object.getPrototypeOf(value) === Object.prototype) return 'Object';
  // An error's name identifies its built-in class.
  if (types.isNativeError(value))
    return /^(Eval|Range|Reference|Syntax|Type|URI)Error$/.exec(value.name)?.[0] ?? 'Error';
  if (types.isTypedArray(value)) return value[Symbol.toStringTag];
  return BUILTIN_CLASSES.find(([, is]) => is(value))?.[0];
}
