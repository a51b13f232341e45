import type { Lookup } from './interpolate.ts';

/** A value in a compose file. */
export type Data = string | number | boolean | null | readonly Data[] | DataMap;

export interface DataMap {
  readonly [name: string]: Data;
}

/**
 * The source position of a map entry or list item. It stays attached when `extends` moves the entry to another file.
 */
export interface Place {
  /** The formatted position, such as `compose.yaml:3:5`. */
  readonly text: string;
  /** The base directory of its relative paths. */
  readonly folder: string;
  /** The variables of the project that contains it. An included project has its own. */
  readonly lookup?: Lookup | undefined;
  /**
   * For an entry of `environment` and similar settings: whether Compose stores the setting as a list (`[A=1]`) rather
   * than a map. It does so if the setting was written as a list or has been merged. `!reset` has no effect on a list
   * entry, and only a list entry without a value gets its value from an included project's variables.
   */
  readonly isListed?: boolean | undefined;
  /** The YAML tag that controls how the value is merged over an earlier file's value. */
  readonly tag?: '!reset' | '!override' | undefined;
}

type Container = readonly Data[] | DataMap;

const places = new WeakMap<Container, Map<string, Place>>();

export function setPlace(container: Container, key: string | number, place: Place | undefined): void {
  if (place === undefined) return;
  let positions = places.get(container);
  if (positions === undefined) places.set(container, (positions = new Map()));
  positions.set(String(key), place);
}

/** Returns the position of an entry, or undefined if it comes from no file, like a default. */
export function positionOf(container: Container, key: string | number): Place | undefined {
  return places.get(container)?.get(String(key));
}

export type MapEntry = readonly [name: string, value: Data, place?: Place | undefined];
export type ListItem = readonly [value: Data, place?: Place | undefined];

/**
 * The prototype of maps. It has no named properties, and lets messages print a map that appears where a string is
 * expected.
 */
const MAP_PROTOTYPE: object = Object.create(null, {
  [Symbol.toPrimitive]: {
    value(this: DataMap) {
      return JSON.stringify(this);
    },
  },
});

/** Creates a map, recording the position of each entry. */
export function mapOf(entries: Iterable<MapEntry>): DataMap {
  const map: Record<string, Data> = Object.create(MAP_PROTOTYPE);
  for (const [name, value, place] of entries) {
    map[name] = value;
    setPlace(map, name, place);
  }
  return map;
}

/** Creates a list, recording the position of each item. */
export function listOf(entries: Iterable<ListItem>): readonly Data[] {
  const all = [...entries];
  const list = all.map(([value]) => value);
  for (const [i, [, place]] of all.entries()) setPlace(list, i, place);
  return list;
}

export function entriesOf(map: DataMap): MapEntry[] {
  return Object.entries(map).map(([name, value]) => [name, value, positionOf(map, name)]);
}

export function itemsOf(list: readonly Data[]): ListItem[] {
  return list.map((value, i) => [value, positionOf(list, i)]);
}

export function isMap(data: Data | undefined): data is DataMap {
  return typeof data === 'object' && data !== null && !Array.isArray(data);
}

export function isList(data: Data | undefined): data is readonly Data[] {
  return Array.isArray(data);
}
