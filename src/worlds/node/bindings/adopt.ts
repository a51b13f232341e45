import { types } from 'node:util';
import type { YoungRealm } from '../realm/realm.ts';

/** Classes that copied data may consist of, the more special ones first. */
const KINDS: readonly (readonly [name: string, is: (value: object) => boolean])[] = [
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
 * Gives the objects of a fresh copy the prototypes of a realm. Native code makes copies of data in the host's realm, for which
 * `instanceof` is false in a simulated process. Returns the copy.
 */
export function adopt<T>(realm: Pick<YoungRealm, 'global' | 'requireBuiltin'>, copy: T): T {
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

/** Prototype in the realm; undefined if the object has it already, or its class exists only once. */
function prototypeFor(
  value: object,
  { global, requireBuiltin }: Pick<YoungRealm, 'global' | 'requireBuiltin'>,
): object | undefined {
  if (Buffer.isBuffer(value)) return requireBuiltin!('internal/buffer').FastBuffer.prototype;
  const name = nameOf(value);
  return name === undefined ? undefined : global[name].prototype;
}

function nameOf(value: object): string | undefined {
  if (Object.getPrototypeOf(value) === Object.prototype) return 'Object';
  // The names of errors are those of their classes.
  if (types.isNativeError(value))
    return /^(Eval|Range|Reference|Syntax|Type|URI)Error$/.exec(value.name)?.[0] ?? 'Error';
  if (types.isTypedArray(value)) return value[Symbol.toStringTag];
  return KINDS.find(([, is]) => is(value))?.[0];
}
