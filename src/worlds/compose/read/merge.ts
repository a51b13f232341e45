import { type Data, type DataMap, entriesOf, isList, isMap, itemsOf, listOf, mapOf } from './located.ts';

/** Settings that a later file replaces as a whole. */
const REPLACED = new Set(['command', 'entrypoint', 'test']);

/** Keys by which two entries of a list are the same, of which the later one counts. */
const SAME: Readonly<Record<string, (entry: DataMap) => unknown>> = {
  volumes: ({ target }) => target,
  ports: ({ host_ip, published, target, protocol }) => [host_ip, published, target, protocol],
  configs: ({ target, source }) => target ?? source,
  secrets: ({ target, source }) => target ?? source,
  env_file: ({ path }) => path,
};

/** One map over another, both in their long form: maps are merged, lists put together, all else is replaced. */
export function merge(base: DataMap, over: DataMap): DataMap {
  const merged = new Map(entriesOf(base).map((entry) => [entry[0], entry]));
  for (const entry of entriesOf(over)) {
    const [name, value, place] = entry;
    const before = merged.get(name);
    if (place?.tag === '!reset') merged.delete(name);
    else if (before === undefined || place?.tag === '!override') merged.set(name, entry);
    else merged.set(name, [name, mergeEntry(name, before[1], value), value === null ? before[2] : place]);
  }
  return mapOf(merged.values());
}

function mergeEntry(name: string, before: Data, value: Data): Data {
  if (REPLACED.has(name)) return value;
  if (value === null) return before;
  if (isMap(before) && isMap(value)) return merge(before, value);
  return isList(before) && isList(value) ? joined(name, before, value) : value;
}

function joined(name: string, before: readonly Data[], value: readonly Data[]): Data {
  const sameness = SAME[name];
  const entries = new Map<string, ReturnType<typeof itemsOf>[number]>();
  for (const item of [...itemsOf(before), ...itemsOf(value)]) {
    const [entry] = item;
    entries.set(JSON.stringify(sameness !== undefined && isMap(entry) ? sameness(entry) : entry), item);
  }
  return listOf(entries.values());
}

/** Reads the value of a name that only matters as a map, `services` or `volumes`. */
export function mapAt(map: DataMap, name: string): DataMap {
  const value = map[name];
  return isMap(value) ? value : mapOf([]);
}
