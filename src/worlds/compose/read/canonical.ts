import type { Findings } from './findings.ts';
import {
  type Data,
  type DataMap,
  entriesOf,
  isList,
  isMap,
  itemsOf,
  listOf,
  type MapEntry,
  mapOf,
  type Place,
} from './located.ts';
import { distinct } from './merge.ts';
import { parsePort } from './port-text.ts';
import { parseVolume } from './volume-text.ts';

type ToLongForm = (value: Data, place: Place | undefined, findings: Findings) => Data;

type Converters = Readonly<Record<string, ToLongForm>>;

/** For each service setting that has short forms, a function that converts them to the long form. */
const SERVICE_CONVERTERS: Converters = {
  build: (value, place, findings) => {
    const build = typeof value === 'string' ? mapOf([['context', value, place]]) : value;
    return isMap(build) ? toLongForms(build, BUILD_CONVERTERS, findings) : build;
  },
  depends_on: dependencies,
  env_file: (value, place) =>
    mapItems(asList(value, place), (item, at) =>
      typeof item === 'string' ? mapOf([['path', item, at]]) : item,
    ),
  environment: assignments,
  extends: (value, place) => (typeof value === 'string' ? mapOf([['service', value, place]]) : value),
  extra_hosts: hostEntries,
  networks: namesToMap,
  ports: (value, place, findings) =>
    flatMapItems(asList(value, place), (item, at) => parsePort(item, at, findings)),
  post_start: (value, _, findings) =>
    mapItems(value, (hook) =>
      isMap(hook) ? toLongForms(hook, { environment: assignments }, findings) : hook,
    ),
  configs: sources,
  secrets: sources,
  sysctls: assignments,
  tmpfs: asList,
  volumes: (value, place, findings) =>
    mapItems(asList(value, place), (item, at) => parseVolume(item, at, findings)),
};

const BUILD_CONVERTERS: Converters = {
  args: assignments,
  additional_contexts: assignments,
  extra_hosts: hostEntries,
  secrets: sources,
  ssh: assignments,
};

/** Converts all settings of a service to their long forms, which merging and reading require. */
export function canonical(service: DataMap, findings: Findings): DataMap {
  return toLongForms(service, SERVICE_CONVERTERS, findings);
}

/** Applies the converters to the settings of a map, and removes duplicates from the resulting lists. */
function toLongForms(map: DataMap, converters: Converters, findings: Findings): DataMap {
  return mapOf(
    entriesOf(map).map(([name, value, place]) => {
      const convert = Object.hasOwn(converters, name) && value !== null ? converters[name]! : undefined;
      if (convert === undefined) return [name, value, place];
      const result = convert(value, place, findings);
      return [name, isList(result) ? distinct(name, itemsOf(result)) : result, place];
    }),
  );
}

/** Converts a list or map of variables. A name without a value also overrides the value in an earlier file. */
function assignments(value: Data, _: Place | undefined, findings: Findings): Data {
  const map = assignmentMap(value, findings);
  if (!isMap(map)) return map;
  return mapOf(
    entriesOf(map).map(([name, assigned, place]) => [
      name,
      assigned,
      place && { ...place, isListed: isList(value), tag: place.tag ?? '!override' },
    ]),
  );
}

/** Converts `[A=1, B]` to `{ A: 1, B: null }`. */
function assignmentMap(value: Data, findings: Findings): Data {
  if (!isList(value)) return value;
  return mapOf(
    itemsOf(value).map(([item, place]): MapEntry => {
      if (typeof item === 'object') findings.refuse(place, `expected NAME=value, not ${item}`);
      const [, name, , assigned] = /^([^=]*)(=([\s\S]*))?$/.exec(String(item))!;
      return [name!, assigned ?? null, place];
    }),
  );
}

/** Expands `[db]` with explicit defaults, so that they override the settings in an earlier file. */
function dependencies(value: Data): Data {
  if (!isList(value)) return value;
  const defaults = (place: Place | undefined) =>
    mapOf([
      ['condition', 'service_started', place],
      ['required', true, place],
    ]);
  return mapOf(itemsOf(value).map(([item, place]) => [String(item), defaults(place), place]));
}

function hostEntries(value: Data, place: Place | undefined): Data {
  return asList(isMap(value) ? hostMapToList(value) : value, place);
}

/** Converts `[db]` to `{ db: null }`. */
function namesToMap(value: Data): Data {
  return isList(value) ? mapOf(itemsOf(value).map(([item, place]) => [String(item), null, place])) : value;
}

/** Converts `{ host: address }` to `[host=address]`. */
function hostMapToList(map: DataMap): Data {
  return listOf(
    entriesOf(map).flatMap(([name, value, place]) =>
      (isList(value) ? value : [value]).map((element) => [`${name}=${element}`, place] as const),
    ),
  );
}

/** Converts `[token]` to `[{ source: token }]`. */
function sources(value: Data, place: Place | undefined): Data {
  return mapItems(asList(value, place), (item, at) =>
    typeof item === 'string' ? mapOf([['source', item, at]]) : item,
  );
}

function asList(value: Data, place: Place | undefined): Data {
  return isList(value) ? value : listOf([[value, place]]);
}

function mapItems(list: Data, convert: (item: Data, place: Place | undefined) => Data): Data {
  return flatMapItems(list, (item, place) => [convert(item, place)]);
}

function flatMapItems(list: Data, convert: (item: Data, place: Place | undefined) => readonly Data[]): Data {
  if (!isList(list)) return list;
  return listOf(
    itemsOf(list).flatMap(([item, place]) =>
      convert(item, place).map((element) => [element, place] as const),
    ),
  );
}
