import type { Lookup } from './interpolate.ts';

/** A value in a compose file. */
export type Data = string | number | boolean | null | readonly Data[] | DataMap;

export interface DataMap {
  readonly [name: string]: Data;
}

/** Where an entry of a map or list was written. Entries go from file to file when services extend others, and keep it. */
export interface Place {
  /** `compose.yaml:3:5`. */
  readonly text: string;
  /** The folder that its relative paths begin in. */
  readonly folder: string;
  /** The variables of the project that contains it. An included project has its own. */
  readonly lookup?: Lookup | undefined;
  /**
   * For an entry of `environment` and similar settings: whether Compose holds it in a list, because it was written so or has been merged. `!reset` does
   * not reach into a list, and only a listed name takes its value from an included project's variables.
   */
  readonly isListed?: boolean | undefined;
  /** How a value in a file that is merged over another treats the other's value. */
  readonly tag?: '!reset' | '!override' | undefined;
}

type Container = readonly Data[] | DataMap;

const places = new WeakMap<Container, Map<string, Place>>();

export function setPlace(within: Container, key: string | number, place: Place | undefined): void {
  if (place === undefined) return;
  let known = places.get(within);
  if (known === undefined) places.set(within, (known = new Map()));
  known.set(String(key), place);
}

/** Undefined for what no file says, as a default. */
export function placeOf(within: Container, key: string | number): Place | undefined {
  return places.get(within)?.get(String(key));
}

export type MapEntry = readonly [name: string, value: Data, place?: Place | undefined];
export type ListItem = readonly [value: Data, place?: Place | undefined];

/** The prototype of maps. It has no named properties, and lets messages print a map that is where a string belongs. */
const MAP: object = Object.create(null, {
  [Symbol.toPrimitive]: {
    value(this: DataMap) {
      return JSON.stringify(this);
    },
  },
});

/** A map with these entries, each with its place. */
export function mapOf(entries: Iterable<MapEntry>): DataMap {
  const map: Record<string, Data> = Object.create(MAP);
  for (const [name, value, place] of entries) {
    map[name] = value;
    setPlace(map, name, place);
  }
  return map;
}

/** A list with these entries, each with its place. */
export function listOf(entries: Iterable<ListItem>): readonly Data[] {
  const all = [...entries];
  const list = all.map(([value]) => value);
  for (const [i, [, place]] of all.entries()) setPlace(list, i, place);
  return list;
}

export function entriesOf(map: DataMap): MapEntry[] {
  return Object.entries(map).map(([name, value]) => [name, value, placeOf(map, name)]);
}

export function itemsOf(list: readonly Data[]): ListItem[] {
  return list.map((value, i) => [value, placeOf(list, i)]);
}

export function isMap(data: Data | undefined): data is DataMap {
  return typeof data === 'object' && data !== null && !Array.isArray(data);
}

export function isList(data: Data | undefined): data is readonly Data[] {
  return Array.isArray(data);
}
