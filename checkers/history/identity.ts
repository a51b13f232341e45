/**
 * Returns a `Map` key for a history value. Values with equal JSON get the same key. Primitives are their own
 * keys, and undefined counts as null.
 */
export function identity(value: unknown): unknown {
  if (value === undefined) return null;
  return typeof value === 'object' && value !== null ? `\u0000${JSON.stringify(value)}` : value;
}
