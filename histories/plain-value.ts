import { isRecord, MAX_NESTING_DEPTH, PlainText } from './plain-text.ts';

export { NotPlain } from './plain-text.ts';

/**
 * Converts a value to the form that survives a round trip through a history file, so that checkers see the same data in both.
 *
 * - Plain JSON data, the common case, is returned as is.
 * - NaN, Infinity, integers beyond 2^53 and anything deeper than `MAX_NESTING_DEPTH` become strings, which preserves equality.
 * - Functions, Maps, cycles and holes throw `NotPlain`, as do more than 10,000 levels and strings longer than `longest`.
 */
export function plainValue(value: unknown, longest = Number.POSITIVE_INFINITY): unknown {
  if (value === undefined) return value;
  try {
    if (isPlain(value, longest)) return value;
  } catch {
    // A getter threw. `PlainText` reports which one.
  }
  return JSON.parse(new PlainText(longest).of(value));
}

/**
 * Formats any data as JSON, for messages and comparisons. If `plainValue` rejects it, falls back to `JSON.stringify`, and
 * then to the error message. Never throws.
 */
export function jsonOf(value: unknown): string {
  try {
    return JSON.stringify(plainValue(value)) ?? 'nothing';
  } catch (error) {
    try {
      return JSON.stringify(value) ?? 'nothing';
    } catch {
      return `"${(error as Error).message}"`;
    }
  }
}

/** Whether a value is already plain JSON data. `isMap` decides which objects count as maps; by default, plain objects of this realm. */
export function isPlain(value: unknown, longest: number, isMap = isRecord, depth = 0): boolean {
  if (typeof value === 'string') return value.length <= longest;
  if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0);
  if (typeof value !== 'object') return typeof value === 'boolean';
  if (value === null) return true;
  if (depth === MAX_NESTING_DEPTH) return false;
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) if (!isPlain(value[i], longest, isMap, depth + 1)) return false;
    return true;
  }
  if (!isMap(value)) return false;
  for (const name in value) {
    const part = (value as Readonly<Record<string, unknown>>)[name];
    // Undefined properties are fine, since JSON omits them harmlessly.
    if (part !== undefined && !isPlain(part, longest, isMap, depth + 1)) return false;
  }
  return true;
}
