import { types } from 'node:util';
import { hasToJson } from './plain-text.ts';

/** An object whose state a history cannot record, so that different objects of its class look equal. */
export interface HiddenState {
  /** The name of its class. */
  readonly className: string;
  /** The extent of the loss. `all`: the whole value. `part`: one nested object. `fields`: only private fields. */
  readonly extent: 'all' | 'part' | 'fields';
}

/** Maximum number of objects searched in one value. The elements of a larger value are most likely alike. */
const MAX_OBJECTS = 1_000;

/** Matches the declaration of a private field in the source of a class. */
const PRIVATE_FIELD = /[{};\n]\s*#[\w$]+\s*[=;}\n]/;

/** Finds a part of a value that `nearestValue` cannot record. The value may come from another realm. Calls none of the user's getters or methods. */
export function hiddenStateOf(value: unknown): HiddenState | undefined {
  if (typeof value === 'function') return { className: 'Function', extent: 'all' };
  if (typeof value !== 'object' || value === null) return undefined;
  const seen = new Set<object>([value]);
  let found: HiddenState | undefined;
  for (const object of seen) {
    if (types.isProxy(object)) continue;
    const { parts, hides } = inspectObject(object);
    if (hides === 'all') return { className: classOf(object), extent: object === value ? 'all' : 'part' };
    if (hides === 'fields') found ??= { className: classOf(object), extent: 'fields' };
    for (const part of parts) {
      if (seen.size >= MAX_OBJECTS) break;
      if (typeof part === 'object' && part !== null) seen.add(part);
    }
  }
  return found;
}

function inspectObject(object: object): {
  readonly parts: Iterable<unknown>;
  readonly hides?: 'all' | 'fields';
} {
  if (Array.isArray(object)) return { parts: object.slice(0, MAX_OBJECTS) };
  if (types.isMap(object)) return { parts: [...Map.prototype.entries.call(object)].flat() };
  if (types.isSet(object)) return { parts: Set.prototype.values.call(object) };
  const isRecorded = [
    ArrayBuffer.isView,
    types.isAnyArrayBuffer,
    types.isNativeError,
    types.isBoxedPrimitive,
    hasToJson,
  ];
  if (isRecorded.some((is) => is(object))) return { parts: [] };
  const parts = Object.keys(object).map((name) => Object.getOwnPropertyDescriptor(object, name)!.value);
  const prototypes = prototypesOf(object);
  if (prototypes.length === 0) return { parts };
  if (parts.length > 0) return prototypes.some(hasPrivateFields) ? { parts, hides: 'fields' } : { parts };
  // An object without fields loses nothing if it has a `toString`, which is recorded instead, or if its class has
  // no members (a marker class), since the class name then describes it fully.
  const hasText = prototypes.some((prototype) => Object.hasOwn(prototype, 'toString'));
  const isMarkerClass = prototypes.every(
    (prototype) => Reflect.ownKeys(prototype).length === 1 && !hasPrivateFields(prototype),
  );
  return hasText || (isMarkerClass && Reflect.ownKeys(object).length === 0)
    ? { parts }
    : { parts, hides: 'all' };
}

/** Returns an object's prototype chain, without the final `Object.prototype`. */
function prototypesOf(object: object): object[] {
  const chain: object[] = [];
  for (
    let prototype = Object.getPrototypeOf(object);
    prototype !== null;
    prototype = Object.getPrototypeOf(prototype)
  )
    chain.push(prototype);
  return chain.slice(0, -1);
}

const privateFieldCache = new WeakMap<object, boolean>();

function hasPrivateFields(prototype: object): boolean {
  let has = privateFieldCache.get(prototype);
  if (has === undefined) {
    const type = prototype.constructor;
    has = typeof type === 'function' && PRIVATE_FIELD.test(Function.prototype.toString.call(type));
    privateFieldCache.set(prototype, has);
  }
  return has;
}

function classOf(object: object): string {
  return String(object.constructor?.name || 'anonymous class');
}
