/**
 * Whether `a` is less than `b`. Numbers compare as usual. A vector is less if it differs and no entry is
 * greater.
 */
export function isLess(a: unknown, b: unknown): boolean {
  if (typeof a === 'number' && typeof b === 'number') return a < b;
  if (!Array.isArray(a) || !Array.isArray(b) || a.length !== b.length) return false;
  let less = false;
  for (let i = 0; i < a.length; i++) {
    if (!(a[i] <= b[i])) return false;
    less ||= a[i] < b[i];
  }
  return less;
}
