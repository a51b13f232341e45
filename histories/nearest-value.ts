import { types } from 'node:util';
import type { Key } from './op.ts';
import { CIRCULAR_REASON, hasToJson, NotPlain, PlainText } from './plain-text.ts';
import { isPlain } from './plain-value.ts';

/** Maximum number of elements in a value. Many more would exceed the maximum length of a JavaScript string. */
const MAX_PARTS = 10_000_000;

/** Maximum number of elements kept from a cyclic value, such as a client with its connections. Further objects become placeholders. */
const MAX_WITH_CYCLE = 10_000;

/**
 * Copies any value as the closest plain data. It works like `plainValue`, but never throws: methods are omitted, a Map becomes
 * an object or a list of pairs, a Set becomes a list, and an object without data becomes a placeholder such as `[Response]`.
 * The value may come from another realm.
 */
export function nearestValue(value: unknown): unknown {
  if (value === undefined) return value;
  try {
    if (isPlain(value, Number.POSITIVE_INFINITY, isPlainObject)) return structuredClone(value);
  } catch {
    // A getter threw, or the value is a proxy. Fall back to the slow path.
  }
  try {
    return JSON.parse(new NearestText(Number.POSITIVE_INFINITY).of(value));
  } catch (error) {
    return `[${(error as Error).message}]`;
  }
}

/** Converts a key of any type to a history `Key`. Objects, such as IDs, become JSON, so that equal keys stay equal. */
export function nearestKey(key: unknown): Key | undefined {
  const plain = nearestValue(key) ?? undefined;
  return typeof plain === 'string' || typeof plain === 'number' || plain === undefined
    ? plain
    : JSON.stringify(plain);
}

class NearestText extends PlainText {
  private parts = 0;
  private hasCycle = false;

  protected override isLeftOut(part: unknown): boolean {
    return part === undefined || typeof part === 'function';
  }

  protected override dataOf(value: unknown): unknown {
    const data = typeof value === 'object' && value !== null ? contentOf(value) : value;
    if (typeof data === 'symbol') return String(data);
    if (typeof data === 'function') return '[function]';
    const isObject = typeof data === 'object' && data !== null;
    this.count(isObject && 'length' in data ? Number(data.length) : 1);
    if (!isObject || isData(data)) return data;
    const isCut = this.hasCycle && this.parts > MAX_WITH_CYCLE;
    return isCut || hasNoData(data) ? placeholderOf(data) : data;
  }

  protected override refuse(why: string): unknown {
    this.hasCycle ||= why === CIRCULAR_REASON;
    return `[${why.replace(/^is /, '')}]`;
  }

  /** Counts all elements of a list at once, before any is copied. */
  private count(parts: number): void {
    this.parts += parts;
    if (this.parts > MAX_PARTS) throw new NotPlain(`more than ${MAX_PARTS} values`);
  }
}

/** Extracts the contents of an object that does not expose them as properties, such as a `Map` or a `Date`. */
function contentOf(object: object): unknown {
  if (types.isNativeError(object)) return String(object);
  if (types.isTypedArray(object)) return object;
  if (types.isAnyArrayBuffer(object)) return new Uint8Array(object);
  if (types.isDataView(object)) return new Uint8Array(object.buffer, object.byteOffset, object.byteLength);
  if (types.isBoxedPrimitive(object)) return object.valueOf();
  const data = hasToJson(object) ? object.toJSON() : object;
  if (types.isMap(data)) return mapToData([...data]);
  return types.isSet(data) ? [...data] : data;
}

function mapToData(pairs: readonly (readonly [unknown, unknown])[]): unknown {
  const names = new Set(pairs.map(([key]) => (typeof key === 'number' ? String(key) : key)));
  const isNamed = names.size === pairs.length && [...names].every((name) => typeof name === 'string');
  return isNamed ? Object.fromEntries(pairs) : pairs;
}

/** Whether an object is an array, bytes or a plain object. */
function isData(object: object): boolean {
  return Array.isArray(object) || ArrayBuffer.isView(object) || isPlainObject(object);
}

/** Whether an object is a plain object, from any realm. */
function isPlainObject(object: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(object);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/**
 * Whether an object has no useful properties: either it has no properties at all, or it is an event emitter with
 * listeners, such as a socket.
 */
function hasNoData(object: object): boolean {
  return Number(Reflect.get(object, '_eventsCount')) > 0 || Object.keys(object).length === 0;
}

function placeholderOf(object: object): string {
  const text = String(object);
  return text.startsWith('[object ') ? `[${object.constructor.name}]` : text;
}
