import {
  type Data,
  type DataMap,
  entriesOf,
  isList,
  isMap,
  itemsOf,
  type ListItem,
  listOf,
  mapOf,
} from './located.ts';

/** Settings of a service that a later file replaces as a whole. */
const REPLACED: ReadonlySet<string> = new Set(['command', 'entrypoint', 'healthcheck.test']);

/** The key that identifies an item of a list in a service. A later item replaces an earlier item with the same key. */
const IDENTITY: ReadonlyMap<string, (item: DataMap) => unknown> = new Map<string, (item: DataMap) => unknown>(
  [
    ['volumes', ({ target }) => target],
    [
      'ports',
      ({ host_ip, published, target, protocol }) =>
        [host_ip ?? '0.0.0.0', published ?? '', target, protocol ?? 'tcp'].map(String),
    ],
    ['configs', ({ target, source }) => target ?? `/${source}`],
    ['secrets', ({ target, source }) => target ?? `/run/secrets/${source}`],
    ['env_file', ({ path }) => path],
  ],
);

/**
 * Merges one map over another, both in long form: maps are merged, lists are concatenated, and other values are replaced. `path` leads from the top
 * of the file to these maps. Entries tagged `!reset` stay in the result until `withoutResets` removes them, because they also apply to earlier files.
 */
export function merge(base: DataMap, override: DataMap, path: readonly string[] = []): DataMap {
  const merged = new Map(entriesOf(base).map((entry) => [entry[0], entry]));
  for (const entry of entriesOf(override)) {
    const [name, value, place] = entry;
    const previous = merged.get(name);
    if (place?.tag === '!reset' && previous?.[2]?.isListed && previous[2].tag !== '!reset') continue;
    if (previous === undefined || previous[2]?.tag === '!reset' || place?.tag !== undefined)
      merged.set(name, entry);
    else
      merged.set(name, [
        name,
        mergeValues(previous[1], value, [...path, name]),
        value === null ? previous[2] : place,
      ]);
  }
  return mapOf(
    [...merged.values()].map(([name, value, place]) => [
      name,
      value,
      place?.isListed === false ? { ...place, isListed: true } : place,
    ]),
  );
}

function mergeValues(previous: Data, value: Data, path: readonly string[]): Data {
  const setting = path[0] === 'services' ? path.slice(2).join('.') : '';
  if (REPLACED.has(setting)) return value;
  if (value === null) return previous;
  if (isMap(previous) && isMap(value)) return merge(previous, value, path);
  return isList(previous) && isList(value)
    ? distinct(setting, [...itemsOf(previous), ...itemsOf(value)])
    : value;
}

/** Builds the list for a service's `setting`, in which each item replaces any earlier item with the same identity. */
export function distinct(setting: string, items: readonly ListItem[]): readonly Data[] {
  const identity = IDENTITY.get(setting);
  const keyOf = (item: Data) => JSON.stringify(identity !== undefined && isMap(item) ? identity(item) : item);
  return listOf(new Map(items.map((item) => [keyOf(item[0]), item])).values());
}

/** Removes the entries that are tagged `!reset`, at any depth. */
export function withoutResets(map: DataMap): DataMap {
  const kept = entriesOf(map).filter(([, , place]) => place?.tag !== '!reset');
  return mapOf(
    kept.map(([name, value, place]) => [name, isMap(value) ? withoutResets(value) : value, place]),
  );
}

/** Returns the map under a key such as `services` or `volumes`, or an empty map if the value is not one. */
export function mapAt(map: DataMap, name: string): DataMap {
  const value = map[name];
  return isMap(value) ? value : mapOf([]);
}
