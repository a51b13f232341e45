// Compares a value of a trial with the templates of a serial run.

import { type Difference, isRecord, maximumMatching, pathTo, without } from '../comparison/differences.ts';
import { likelyPartners } from './partners.ts';
import type { Conditions } from './renaming.ts';
import { type Filling, fill, Template } from './template.ts';

export interface Rules extends Filling {
  /** Whether to leave a difference out. */
  ignores(difference: Pick<Difference, 'path' | 'kind'>): boolean;
}

export interface Comparison extends Conditions {
  readonly differences: Difference[];
}

/** The comparison of element `i` of a trial's list with an element of the serial run's list. */
interface Pair extends Comparison {
  readonly i: number;
  readonly partner: number;
}

/** Elements without a likely partner are compared with all others that have none, unless that makes more pairs than this. */
const MAX_DISTANT_PAIRS = 100_000;

export function emptyComparison(): Comparison {
  return { differences: [], bindings: [], choices: [] };
}

export function merge(into: Comparison, { differences, bindings, choices }: Comparison): void {
  for (const difference of differences) into.differences.push(difference);
  for (const binding of bindings) into.bindings.push(binding);
  for (const choice of choices) into.choices.push(choice);
}

export function compare(actual: unknown, expected: unknown, path: string, rules: Rules): Comparison {
  const result = emptyComparison();
  if (expected instanceof Template) {
    const isSameType = typeof actual === typeof expected.value;
    const bindings = isSameType ? fill(expected.pattern, String(actual), path, rules) : null;
    if (bindings !== null) return { ...result, bindings };
  } else if (Array.isArray(actual) && Array.isArray(expected))
    return compareLists(actual, expected, path, rules);
  else if (isRecord(actual) && isRecord(expected)) {
    const fieldOf = (record: typeof actual, key: string) =>
      Object.hasOwn(record, key) ? record[key] : undefined;
    for (const key of new Set([...Object.keys(actual), ...Object.keys(expected)]))
      merge(result, compare(fieldOf(actual, key), fieldOf(expected, key), pathTo(path, key), rules));
    return result;
  } else if (actual === expected) return result;
  const kind = actual === undefined || expected === undefined ? 'presence' : 'value';
  if (!rules.ignores({ path, kind })) result.differences.push({ path, kind, actual, expected });
  return result;
}

/** Without ORDER BY, or sorted by an ID or a time, records come in an order that no client can rely on. Plain values keep their order. */
function compareLists(
  actual: readonly unknown[],
  expected: readonly unknown[],
  path: string,
  rules: Rules,
): Comparison {
  const result = compareMultisets(actual, expected, `${path}[]`, rules);
  const isOrdered = expected.every((element) => typeof element !== 'object' || element === null);
  const isReordered =
    isOrdered &&
    result.differences.length === 0 &&
    actual.length === expected.length &&
    actual.some((element, i) => compare(element, expected[i], `${path}[]`, rules).differences.length > 0);
  if (isReordered && !rules.ignores({ path, kind: 'order' }))
    result.differences.push({ path, kind: 'order', actual, expected });
  return result;
}

function compareMultisets(
  allActual: readonly unknown[],
  allExpected: readonly unknown[],
  path: string,
  rules: Rules,
): Comparison {
  const [actual, expected] = withoutIdentical(allActual, allExpected);
  const result = emptyComparison();
  const pairOf = (i: number, partner: number): Pair => ({
    i,
    partner,
    ...compare(actual[i], expected[partner], path, rules),
  });
  const likely = likelyPartners(actual, expected);
  const candidates = likely.map((positions, i) => positions.map((j) => pairOf(i, j)));
  const equalPairs = () =>
    candidates.map((pairs) => pairs.filter(({ differences }) => differences.length === 0));
  const match = () => maximumMatching(equalPairs().map((pairs) => pairs.map(({ partner }) => partner)));
  let partners = match();
  const lonely = without([...actual.keys()], [...partners.values()]);
  const free = [...expected.keys()].filter((j) => !partners.has(j));
  if (lonely.length > 0 && lonely.length * free.length <= MAX_DISTANT_PAIRS) {
    for (const i of lonely)
      for (const j of free) if (!likely[i]!.includes(j)) candidates[i]!.push(pairOf(i, j));
    partners = match();
  }
  const matched = new Set(partners.values());
  addRenamings(result, equalPairs(), matched.size, expected.length);
  const unequal = candidates.flat().filter(({ i, partner }) => !matched.has(i) && !partners.has(partner));
  for (const pair of unequal.sort((a, b) => a.differences.length - b.differences.length)) {
    if (matched.has(pair.i) || partners.has(pair.partner)) continue;
    matched.add(pair.i);
    partners.set(pair.partner, pair.i);
    merge(result, pair);
  }
  for (const [i, element] of actual.entries())
    if (!matched.has(i)) merge(result, compare(element, undefined, path, rules));
  for (const [j, element] of expected.entries())
    if (!partners.has(j)) merge(result, compare(undefined, element, path, rules));
  return result;
}

/** Each element of the shorter list must have a partner under one renaming, even if the surplus of the other list is ignored. */
function addRenamings(
  into: Comparison,
  equal: readonly Pair[][],
  matched: number,
  expectedLength: number,
): void {
  let choice = equal;
  if (matched < equal.length) {
    if (matched < expectedLength) return;
    const inverse = Array.from({ length: expectedLength }, (): Pair[] => []);
    for (const pair of equal.flat()) inverse[pair.partner]!.push({ ...pair, partner: pair.i });
    choice = inverse;
  }
  if (choice.every((pairs) => pairs.length === 1)) for (const [pair] of choice) merge(into, pair!);
  else into.choices.push(choice);
}

/** Removes the pairs of identical elements without holes, since matching all pairs takes quadratic time. */
function withoutIdentical(actual: readonly unknown[], expected: readonly unknown[]): [unknown[], unknown[]] {
  const positions = new Map<string, number[]>();
  for (const [j, element] of expected.entries()) {
    if (hasHoles(element)) continue;
    const text = JSON.stringify(element);
    if (!positions.has(text)) positions.set(text, []);
    positions.get(text)!.push(j);
  }
  const taken = new Set<number>();
  const rest = actual.filter((element) => {
    const j = positions.get(JSON.stringify(element))?.pop();
    return j === undefined || !taken.add(j);
  });
  return [rest, expected.filter((_, j) => !taken.has(j))];
}

function hasHoles(value: unknown): boolean {
  return (
    value instanceof Template ||
    (typeof value === 'object' && value !== null && Object.values(value).some(hasHoles))
  );
}
