import { types } from 'node:util';
import type { Key } from './op.ts';
import { hasToJson, NotPlain, PART_OF_ITSELF, PlainText } from './plain-text.ts';
import { isPlain } from './plain-value.ts';

/** Parts of a value that are kept at all: the text of many more would outgrow a JavaScript string. */
const MAX_PARTS = 10_000_000;

/**
 * The most parts that are kept of a value with cycles, as clients and their connections have: the rest is only named.
 */
const MAX_WITH_CYCLE = 10_000;

/**
 * A copy of any value at all as the plain data that comes nearest to it: what `plainValue` makes of it, where that refuses nothing. Methods
 * are left out; a Map becomes an object or a list of pairs, a Set a list; what has no data to show is named in a text, as in `[Response]`.
 * The value may be of another realm. Never throws.
 */
export function nearestValue(value: unknown): unknown {
  if (value === undefined) return value;
  try {
    if (isPlain(value, Number.POSITIVE_INFINITY, isClassless)) return structuredClone(value);
  } catch {
    // A getter throws, or it is a proxy.
  }
  try {
    return JSON.parse(new NearestText(Number.POSITIVE_INFINITY).of(value));
  } catch (error) {
    return `[${(error as Error).message}]`;
  }
}

/** A key, of whatever type, as a history holds it: equal ones stay equal, as those of ids that are objects. */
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
    return isCut || showsNothing(data) ? titleOf(data) : data;
  }

  protected override refuse(why: string): unknown {
    this.hasCycle ||= why === PART_OF_ITSELF;
    return `[${why.replace(/^is /, '')}]`;
  }

  /** Counts all elements of a list at once, before any is copied. */
  private count(parts: number): void {
    this.parts += parts;
    if (this.parts > MAX_PARTS) throw new NotPlain(`more than ${MAX_PARTS} values`);
  }
}

/** The contents of an object whose properties don't show them, as a `Map` or a `Date`. */
function contentOf(held: object): unknown {
  if (types.isNativeError(held)) return String(held);
  if (types.isTypedArray(held)) return held;
  if (types.isAnyArrayBuffer(held)) return new Uint8Array(held);
  if (types.isDataView(held)) return new Uint8Array(held.buffer, held.byteOffset, held.byteLength);
  if (types.isBoxedPrimitive(held)) return held.valueOf();
  const data = hasToJson(held) ? held.toJSON() : held;
  if (types.isMap(data)) return ofMap([...data]);
  return types.isSet(data) ? [...data] : data;
}

function ofMap(pairs: readonly (readonly [unknown, unknown])[]): unknown {
  const names = new Set(pairs.map(([key]) => (typeof key === 'number' ? String(key) : key)));
  const isNamed = names.size === pairs.length && [...names].every((name) => typeof name === 'string');
  return isNamed ? Object.fromEntries(pairs) : pairs;
}

/** Whether it is a list, bytes or a plain object. */
function isData(held: object): boolean {
  return Array.isArray(held) || ArrayBuffer.isView(held) || isClassless(held);
}

/** Whether it is a plain object, of whatever realm. */
function isClassless(held: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(held);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/**
 * Whether its properties are no data: it has none, or is an event emitter with listeners, as sockets, requests and
 * clients are.
 */
function showsNothing(held: object): boolean {
  return Number(Reflect.get(held, '_eventsCount')) > 0 || Object.keys(held).length === 0;
}

function titleOf(held: object): string {
  const text = String(held);
  return text.startsWith('[object ') ? `[${held.constructor.name}]` : text;
}
