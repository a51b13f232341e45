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

/** Two generated values that stand for each other. Within one scope, a value may stand for only one other value. */
export interface Renaming {
  readonly scope: string;
  readonly actual: string;
  readonly expected: string;
}

export interface ComparisonRules {
  /** Returns the renamings under which two scalars are equal, or null if they differ. Default: they must be identical. */
  match?(actual: unknown, expected: unknown, path: string): readonly Renaming[] | null;
  /** Whether the order of a list matters. Default: always. */
  isOrdered?(list: readonly unknown[], path: string): boolean;
  /** Whether to leave a difference out. */
  ignores?(difference: Pick<Difference, 'path' | 'kind'>): boolean;
}

/** Longer lists are matched by their JSON first, because matching all pairs of elements takes quadratic time. */
const MAX_PAIRED = 40;

interface Comparison {
  readonly differences: Difference[];
  readonly renamings: (Renaming & { readonly path: string })[];
}

/** Lists the differences between two values, up to a consistent renaming of the values that `rules.match` accepts. */
export function differencesBetween(
  actual: unknown,
  expected: unknown,
  rules: ComparisonRules = {},
): Difference[] {
  const { differences, renamings } = compare(actual, expected, '', rules);
  // Renamings are unreliable if the values also differ in other ways.
  return differences.length > 0 ? differences : conflictsIn(renamings, rules);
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

function compare(actual: unknown, expected: unknown, path: string, rules: ComparisonRules): Comparison {
  const result: Comparison = { differences: [], renamings: [] };
  if (Array.isArray(actual) && Array.isArray(expected)) return compareLists(actual, expected, path, rules);
  if (isRecord(actual) && isRecord(expected)) {
    const fieldOf = (record: typeof actual, key: string) =>
      Object.hasOwn(record, key) ? record[key] : undefined;
    for (const key of new Set([...Object.keys(actual), ...Object.keys(expected)]))
      merge(result, compare(fieldOf(actual, key), fieldOf(expected, key), pathTo(path, key), rules));
    return result;
  }
  const renamings = rules.match?.(actual, expected, path) ?? (actual === expected ? [] : null);
  if (renamings !== null) return { ...result, renamings: renamings.map((one) => ({ ...one, path })) };
  const kind = actual === undefined || expected === undefined ? 'presence' : 'value';
  if (!rules.ignores?.({ path, kind })) result.differences.push({ path, kind, actual, expected });
  return result;
}

function merge(into: Comparison, { differences, renamings }: Comparison): void {
  for (const difference of differences) into.differences.push(difference);
  for (const renaming of renamings) into.renamings.push(renaming);
}

function compareLists(
  actual: readonly unknown[],
  expected: readonly unknown[],
  path: string,
  rules: ComparisonRules,
): Comparison {
  const isOrdered = rules.isOrdered?.(actual, path) ?? true;
  if (isOrdered && actual.length === expected.length) {
    const inOrder: Comparison = { differences: [], renamings: [] };
    for (const [i, element] of actual.entries())
      merge(inOrder, compare(element, expected[i], `${path}[]`, rules));
    if (inOrder.differences.length === 0) return inOrder;
  }
  const result = compareMultisets(actual, expected, `${path}[]`, rules);
  const isReordered = isOrdered && actual.length === expected.length && result.differences.length === 0;
  if (isReordered && !rules.ignores?.({ path, kind: 'order' }))
    result.differences.push({ path, kind: 'order', actual, expected });
  return result;
}

function compareMultisets(
  allActual: readonly unknown[],
  allExpected: readonly unknown[],
  path: string,
  rules: ComparisonRules,
): Comparison {
  const isLong = allActual.length + allExpected.length > 2 * MAX_PAIRED;
  const [actual, expected] = isLong
    ? [without(allActual, allExpected), without(allExpected, allActual)]
    : [allActual, allExpected];
  const result: Comparison = { differences: [], renamings: [] };
  // In a list that is still long, look for each element's partner only near its own position.
  const candidates = actual.map((element, i) => {
    const from = Math.max(0, i - 2 * MAX_PAIRED);
    return expected
      .slice(from, i + 2 * MAX_PAIRED)
      .map((other, k) => ({ i, j: from + k, ...compare(element, other, path, rules) }));
  });
  const equal = candidates.map((pairs) => pairs.filter(({ differences }) => differences.length === 0));
  const partners = maximumMatching(equal.map((pairs) => pairs.map(({ j }) => j)));
  const matched = new Set(partners.values());
  // An element with several possible partners says nothing about which values stand for each other.
  if (actual.length === expected.length)
    for (const pairs of equal) if (pairs.length === 1) merge(result, pairs[0]!);
  const unequal = candidates.flat().filter(({ i, j }) => !matched.has(i) && !partners.has(j));
  for (const pair of unequal.sort((a, b) => a.differences.length - b.differences.length)) {
    if (matched.has(pair.i) || partners.has(pair.j)) continue;
    matched.add(pair.i);
    partners.set(pair.j, pair.i);
    merge(result, pair);
  }
  for (const [i, element] of actual.entries())
    if (!matched.has(i)) merge(result, compare(element, undefined, path, rules));
  for (const [j, element] of expected.entries())
    if (!partners.has(j)) merge(result, compare(undefined, element, path, rules));
  return result;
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

function conflictsIn(renamings: Comparison['renamings'], rules: ComparisonRules): Difference[] {
  const partners = new Map<string, string>();
  const conflicts = (key: string, partner: string) => {
    if (!partners.has(key)) partners.set(key, partner);
    return partners.get(key) !== partner;
  };
  return renamings.flatMap(({ scope, path, actual, expected }): Difference[] => {
    if (rules.ignores?.({ path, kind: 'identity' }) || rules.ignores?.({ path, kind: 'value' })) return [];
    const isConflict =
      conflicts(`> ${scope} ${actual}`, expected) || conflicts(`< ${scope} ${expected}`, actual);
    return isConflict ? [{ path, kind: 'identity', actual, expected }] : [];
  });
}
