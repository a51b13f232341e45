// Comparing all pairs of two long lists takes quadratic time, so each element is compared only with its likely partners.

import { isRecord, pathTo } from '../comparison/differences.ts';
import { groupBy } from '../history/operations.ts';
import { Template } from './template.ts';

/** Lists with at most this many pairs are compared completely. */
const MAX_PAIRS = 2_500;

/** Among elements that no field distinguishes, a partner is sought this far from the element's own position. */
const MAX_OFFSET = 40;

/** A field identifies elements if this share of its values occurs in both lists. Generated values do not. */
const MIN_SHARED = 0.9;

type Field = readonly [path: string, value: string | Template];

/** For each element of `list`, the positions in `other` of the elements with the same values in all fields that are not generated. */
export function likelyPartners(list: readonly unknown[], other: readonly unknown[]): number[][] {
  const all = [...other.keys()];
  if (list.length * other.length <= MAX_PAIRS) return list.map(() => all);
  const [own, others] = [list, other].map((elements) => elements.map((one) => fieldsIn(one))) as [
    Field[][],
    Field[][],
  ];
  const stable = stablePaths(own.flat(), others.flat());
  const keyOf = (fields: readonly Field[]) =>
    JSON.stringify(fields.filter(([path]) => stable.has(path)).sort());
  const groups = groupBy(all, (j) => keyOf(others[j]!));
  const keys = own.map(keyOf);
  const present = new Set(keys);
  // The elements without an equal key form one further group.
  const rest = [...groups].flatMap(([key, group]) => (present.has(key) ? [] : group));
  const ranks = new Map<readonly number[], number>();
  return keys.map((key) => {
    const group = groups.get(key) ?? rest;
    const rank = ranks.get(group) ?? 0;
    ranks.set(group, rank + 1);
    return group.slice(Math.max(0, rank - MAX_OFFSET), rank + MAX_OFFSET);
  });
}

function stablePaths(own: readonly Field[], others: readonly Field[]): Set<string> {
  const [a, b] = [own, others].map((fields) => groupBy(fields, ([path]) => path));
  const isStable = (path: string) => {
    const [ours, theirs] = [a!, b!].map((groups) => new Set(groups.get(path)?.map(([, value]) => value)));
    const shared = [...ours!].filter((value) => theirs!.has(value)).length;
    return shared > 0 && shared >= MIN_SHARED * Math.min(ours!.size, theirs!.size);
  };
  return new Set([...a!.keys()].filter(isStable));
}

function fieldsIn(value: unknown, path = ''): Field[] {
  if (value instanceof Template) return [[path, value]];
  if (Array.isArray(value)) return value.flatMap((element) => fieldsIn(element, `${path}[]`));
  if (!isRecord(value)) return [[path, String(value)]];
  return Object.entries(value).flatMap(([key, field]) => fieldsIn(field, pathTo(path, key)));
}
