// Compares two JSON values, such as the outcomes of two runs of one system.

/** Where two values differ, and how. */
export interface Difference {
  /** The field, with `[]` for the elements of a list: `db.orders[].status`. */
  readonly path: string;
  /**
   * - `value`: the field has different values.
   * - `presence`: only one side has the field or the element. The other side is undefined.
   * - `order`: a list has the same elements in another order.
   * - `identity`: the field's generated value equals that of another field on one side only.
   */
  readonly kind: 'value' | 'presence' | 'order' | 'identity';
  readonly actual: unknown;
  readonly expected: unknown;
}

/** Longer lists are matched by their JSON first, because matching all pairs of elements takes quadratic time. */
const MAX_PAIRED = 40;

/** Lists the differences between two values. `path` is their place in an outer value. */
export function differencesBetween(actual: unknown, expected: unknown, path = ''): Difference[] {
  if (Array.isArray(actual) && Array.isArray(expected)) return compareLists(actual, expected, path);
  if (isRecord(actual) && isRecord(expected)) {
    const fieldOf = (record: typeof actual, key: string) =>
      Object.hasOwn(record, key) ? record[key] : undefined;
    return [...new Set([...Object.keys(actual), ...Object.keys(expected)])].flatMap((key) =>
      differencesBetween(fieldOf(actual, key), fieldOf(expected, key), pathTo(path, key)),
    );
  }
  if (actual === expected) return [];
  return [
    { path, kind: actual === undefined || expected === undefined ? 'presence' : 'value', actual, expected },
  ];
}

/** Lists the paths of the scalars in a value, each once. */
export function fieldsOf(value: unknown, path = '', fields = new Set<string>()): Set<string> {
  if (Array.isArray(value)) for (const element of value) fieldsOf(element, `${path}[]`, fields);
  else if (isRecord(value))
    for (const [key, field] of Object.entries(value)) fieldsOf(field, pathTo(path, key), fields);
  else fields.add(path);
  return fields;
}

/** Whether `path` is `prefix`, or a field or an element inside it. */
export function isWithin(path: string, prefix: string): boolean {
  return path === prefix || (path.startsWith(prefix) && '.['.includes(path[prefix.length]!));
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function pathTo(path: string, key: string): string {
  return path === '' ? key : `${path}.${key}`;
}

function compareLists(actual: readonly unknown[], expected: readonly unknown[], path: string): Difference[] {
  const isEqual = (element: unknown, i: number) => differencesBetween(element, expected[i]).length === 0;
  if (actual.length === expected.length && actual.every(isEqual)) return [];
  const differences = compareMultisets(actual, expected, `${path}[]`);
  const isReordered = actual.length === expected.length && differences.length === 0;
  return isReordered ? [{ path, kind: 'order', actual, expected }] : differences;
}

function compareMultisets(
  allActual: readonly unknown[],
  allExpected: readonly unknown[],
  path: string,
): Difference[] {
  const isLong = allActual.length + allExpected.length > 2 * MAX_PAIRED;
  const [actual, expected] = isLong
    ? [without(allActual, allExpected), without(allExpected, allActual)]
    : [allActual, allExpected];
  // In a list that is still long, look for each element's partner only near its own position.
  const candidates = actual.map((element, i) => {
    const from = Math.max(0, i - 2 * MAX_PAIRED);
    return expected
      .slice(from, i + 2 * MAX_PAIRED)
      .map((other, k) => ({ i, j: from + k, differences: differencesBetween(element, other, path) }));
  });
  const equal = candidates.map((pairs) => pairs.filter(({ differences }) => differences.length === 0));
  const partners = maximumMatching(equal.map((pairs) => pairs.map(({ j }) => j)));
  const matched = new Set(partners.values());
  const found: Difference[][] = [];
  const unequal = candidates.flat().filter(({ i, j }) => !matched.has(i) && !partners.has(j));
  for (const pair of unequal.sort((a, b) => a.differences.length - b.differences.length)) {
    if (matched.has(pair.i) || partners.has(pair.j)) continue;
    matched.add(pair.i);
    partners.set(pair.j, pair.i);
    found.push(pair.differences);
  }
  for (const [i, element] of actual.entries())
    if (!matched.has(i)) found.push(differencesBetween(element, undefined, path));
  for (const [j, element] of expected.entries())
    if (!partners.has(j)) found.push(differencesBetween(undefined, element, path));
  return found.flat();
}

/** Subtracts one multiset of JSON values from another. */
export function without<T>(values: readonly T[], removed: readonly unknown[]): T[] {
  const counts = new Map<string, number>();
  for (const text of removed.map((value) => JSON.stringify(value)))
    counts.set(text, (counts.get(text) ?? 0) + 1);
  return values.filter((value) => {
    const text = JSON.stringify(value);
    const count = counts.get(text) ?? 0;
    counts.set(text, count - 1);
    return count <= 0;
  });
}

/** Finds a maximum bipartite matching by augmenting paths (Kuhn 1955). Maps each matched right vertex to its left vertex. */
export function maximumMatching(edges: readonly (readonly number[])[]): Map<number, number> {
  const partners = new Map<number, number>();
  const augment = (left: number, visited: Set<number>): boolean => {
    const free = edges[left]!.find((right) => !partners.has(right));
    for (const right of free === undefined ? edges[left]! : [free]) {
      if (visited.has(right)) continue;
      visited.add(right);
      if (right !== free && !augment(partners.get(right)!, visited)) continue;
      partners.set(right, left);
      return true;
    }
    return false;
  };
  for (const left of edges.keys()) augment(left, new Set());
  return partners;
}
