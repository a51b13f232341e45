import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { didYouMean } from '../../../core/text/did-you-mean.ts';
import { shownFile } from '../../../core/text/place.ts';
import { canonical } from './canonical.ts';
import { readDotEnv } from './dot-env.ts';
import type { Findings } from './findings.ts';
import type { Lookup } from './interpolate.ts';
import {
  type Data,
  type DataMap,
  entriesOf,
  isList,
  isMap,
  itemsOf,
  mapOf,
  type Place,
  placeOf,
} from './located.ts';
import { mapAt, merge } from './merge.ts';
import { readYamlData } from './yaml-data.ts';

/** The folder from which relative paths begin, and the variables to fill in. */
export interface Surroundings {
  readonly folder: string;
  readonly lookup: Lookup;
  readonly findings: Findings;
}

/** Parts of a compose file that others may add to. */
const PARTS = ['services', 'volumes', 'networks', 'configs', 'secrets'] as const;

/** Several compose files as one, each over those before it, with what they include and what their services extend. */
export function loadFiles(
  files: readonly string[],
  around: Surroundings,
  trail: readonly string[] = [],
): DataMap {
  return files.map((file) => loadFile(file, around, trail)).reduce(mergeFiles, mapOf([]));
}

function loadFile(file: string, around: Surroundings, trail: readonly string[]): DataMap {
  if (trail.includes(file))
    throw new UsageError(`${shownFile(file)}: includes itself: ${trail.map(shownFile).join(', ')}`);
  const data = readYamlData(textOf(file), { ...around, file });
  const services = canonicalServices(data, around.findings);
  const extended = mapOf(
    entriesOf(services).map(([name, , place]) => [name, extend(name, services, file, around, []), place]),
  );
  const own = mapOf([
    ...entriesOf(data).filter(([name]) => name !== 'services'),
    ['services', extended, placeOf(data, 'services')],
  ]);
  return includesOf(data, around, [...trail, file]).reduce(
    (before, included) => mergeFiles(included, before),
    own,
  );
}

function canonicalServices(data: DataMap, findings: Findings): DataMap {
  return mapOf(
    entriesOf(mapAt(data, 'services')).flatMap(([name, service, place]) => {
      if (isMap(service)) return [[name, canonical(service, findings), place] as const];
      findings.refuse(place, `the service ${name} is empty; give it an image or a build`);
      return [];
    }),
  );
}

function mergeFiles(base: DataMap, over: DataMap): DataMap {
  const parts = PARTS.map((part) => {
    const [before, after] = [mapAt(base, part), mapAt(over, part)];
    const merged = new Map(entriesOf(before).map((entry) => [entry[0], entry]));
    for (const [name, value, place] of entriesOf(after)) {
      const old = merged.get(name);
      const both = old !== undefined && isMap(old[1]) && isMap(value) && place?.tag !== '!override';
      if (place?.tag === '!reset') merged.delete(name);
      else
        merged.set(name, [name, both ? merge(old[1] as DataMap, value) : (value ?? old?.[1] ?? null), place]);
    }
    return [part, mapOf(merged.values()), placeOf(over, part) ?? placeOf(base, part)] as const;
  });
  const rest = [...entriesOf(base), ...entriesOf(over)].filter(
    ([name]) => !(PARTS as readonly string[]).includes(name),
  );
  return mapOf([...rest, ...parts]);
}

/** `include`: other projects, with a folder and variables of their own. */
function includesOf(data: DataMap, around: Surroundings, trail: readonly string[]): DataMap[] {
  const { include } = data;
  if (include === undefined || include === null) return [];
  return itemsOf(isList(include) ? include : [include]).map(([entry, place]) => {
    const { path = entry, project_directory, env_file } = isMap(entry) ? entry : mapOf([]);
    const files = texts(path).map((one) => resolve(around.folder, one));
    if (files.length === 0) throw new UsageError(`${place?.text}: include names no file`);
    const folder =
      typeof project_directory === 'string' ? resolve(around.folder, project_directory) : dirname(files[0]!);
    const variables =
      env_file === undefined
        ? [join(folder, '.env')]
        : texts(env_file).map((one) => resolve(around.folder, one));
    return loadFiles(
      files,
      { ...around, folder, lookup: withFiles(variables, around.lookup, around.findings) },
      trail,
    );
  });
}

/** A lookup that also knows the variables of these files; those that are set already win. Missing files are skipped. */
export function withFiles(files: readonly string[], lookup: Lookup, findings: Findings): Lookup {
  const found: Record<string, string> = Object.create(null);
  const known: Lookup = (name) => lookup(name) ?? found[name];
  for (const file of files.filter((one) => existsSync(one)))
    Object.assign(
      found,
      readDotEnv(textOf(file), shownFile(file), known, (place, name) => findings.noteUnset(place, name)),
    );
  return known;
}

/** A service with what it extends below it. */
function extend(
  name: string,
  services: DataMap,
  file: string,
  around: Surroundings,
  trail: readonly string[],
): DataMap {
  const service = services[name] as DataMap;
  const { extends: extended, ...rest } = Object.fromEntries(
    entriesOf(service).map((entry) => [entry[0], entry]),
  );
  if (extended === undefined) return service;
  const [, how, place] = extended;
  const { service: base, file: other } = isMap(how) ? how : mapOf([]);
  const step = `${shownFile(file)} ${name}`;
  if (trail.includes(step)) throw new UsageError(`${place?.text}: ${name} extends itself`);
  const [from, all, within] =
    typeof other === 'string' ? otherFile(other, place, around) : [file, services, around];
  if (typeof base !== 'string' || !isMap(all[base]))
    throw new UsageError(
      `${place?.text}: ${name} extends ${JSON.stringify(base)}, which ${shownFile(from)} has not${didYouMean(String(base), Object.keys(all))}`,
    );
  return merge(extend(base, all, from, within, [...trail, step]), mapOf(Object.values(rest)));
}

function otherFile(
  path: string,
  place: Place | undefined,
  around: Surroundings,
): [string, DataMap, Surroundings] {
  const file = resolve(place?.folder ?? around.folder, path);
  const there = { ...around, folder: dirname(file) };
  return [
    file,
    canonicalServices(readYamlData(textOf(file, place), { ...there, file }), around.findings),
    there,
  ];
}

function textOf(file: string, place?: Place): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    const why = code === 'ENOENT' ? 'no such file' : code === 'EISDIR' ? 'is a folder' : message;
    throw new UsageError(`${place === undefined ? '' : `${place.text}: `}${shownFile(file)}: ${why}`, {
      cause,
    });
  }
}

function texts(value: Data): string[] {
  return (isList(value) ? value : [value]).filter((one) => typeof one === 'string');
}

/** A path as compose takes it: from the folder of the file that says it, `~` for the user's home. */
export function pathAt(path: string, place: Place | undefined): string {
  const whole = path.replace(/^~(?=\/|$)/, homedir());
  return isAbsolute(whole) ? whole : resolve(place?.folder ?? '.', whole);
}
