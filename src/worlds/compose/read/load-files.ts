import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { statUserPath } from '../../../core/runtime/stat-user-path.ts';
import { didYouMean } from '../../../core/text/did-you-mean.ts';
import { pathForDisplay } from '../../../core/text/place.ts';
import { textOf } from '../../../core/text/text-of.ts';
import { canonical } from './canonical.ts';
import type { LoadContext, ReadContext } from './context.ts';
import { readDotEnv } from './dot-env.ts';
import { Findings } from './findings.ts';
import type { Lookup } from './interpolate.ts';
import {
  type Data,
  type DataMap,
  entriesOf,
  isList,
  isMap,
  itemsOf,
  type ListItem,
  listOf,
  type MapEntry,
  mapOf,
  type Place,
  positionOf,
} from './located.ts';
import { mapAt, merge, withoutResets } from './merge.ts';
import { readYamlData } from './yaml-data.ts';

/** Top-level sections that an included project contributes. */
const SECTIONS: readonly string[] = ['services', 'volumes', 'networks', 'configs', 'secrets', 'models'];

/**
 * Merges Compose files in order, resolving `include` and `extends`. `trail` lists the including files, to detect
 * cycles.
 */
export function loadFiles(
  files: readonly string[],
  context: LoadContext,
  trail: readonly string[] = [],
): DataMap {
  const documents = files.flatMap((file) => loadFile(file, context, trail));
  const project = withoutResets(documents.reduce((base, override) => merge(base, override), mapOf([])));
  return withServices(project, (name, services) =>
    withBuildContext(services[name] as DataMap, context.folder),
  );
}

/**
 * Sets a missing build `context` to the project directory. This applies even if the build is inherited from a file in
 * another directory.
 */
function withBuildContext(service: DataMap, folder: string): DataMap {
  const { build } = service;
  if (!isMap(build) || (build.context ?? null) !== null) return service;
  const place = positionOf(service, 'build');
  const complete = mapOf([...entriesOf(build), ['context', folder, place && { text: place.text, folder }]]);
  return mapOf([...entriesOf(service), ['build', complete, place]]);
}

/**
 * Returns the top-level `name` of the last file that has one. It is needed before loading, because the files may refer
 * to it.
 */
export function declaredName(files: readonly string[], context: LoadContext): string | undefined {
  // Discard the findings here. Loading the files reports them.
  const options = { ...context, findings: new Findings() };
  const names = files
    .flatMap((file) => readYamlData(readFile(file), { ...options, file }))
    .map(({ name }) => name);
  return names.findLast((name) => typeof name === 'string' && name !== '') as string | undefined;
}

/** Loads the YAML documents of one file, in merge order. */
function loadFile(file: string, context: LoadContext, trail: readonly string[]): DataMap[] {
  if (trail.includes(file))
    throw new UsageError(`${pathForDisplay(file)}: includes itself: ${trail.map(pathForDisplay).join(', ')}`);
  return readYamlData(readFile(file), { ...context, file }).map((data) => {
    const included = includesOf(data, context, [...trail, file]).map((project) =>
      mapOf(entriesOf(project).filter(([name]) => SECTIONS.includes(name))),
    );
    const merged = included.reduce(
      (current, other) => merge(withoutDuplicates(other, current), current),
      withCanonicalServices(data, context),
    );
    return withServices(merged, (name, services) => extend(name, services, file, context, []));
  });
}

/**
 * Removes from an included project the definitions that `current` already has, as when a file is included twice. Compose
 * does not merge duplicates.
 */
function withoutDuplicates(included: DataMap, current: DataMap): DataMap {
  return mapOf(
    entriesOf(included).map(([section, value, place]): MapEntry => {
      if (!isMap(value)) return [section, value, place];
      const existing = mapAt(current, section);
      const isNew = ([name, definition]: MapEntry) => !isDeepStrictEqual(definition, existing[name]);
      return [section, mapOf(entriesOf(value).filter(isNew)), place];
    }),
  );
}

function withCanonicalServices(data: DataMap, { findings }: ReadContext): DataMap {
  return withServices(data, (name, services) => canonical(services[name] as DataMap, findings));
}

/** Applies `change` to each service that is a map. */
function withServices(data: DataMap, change: (name: string, services: DataMap) => DataMap): DataMap {
  const { services } = data;
  if (!isMap(services)) return data;
  const changed = mapOf(
    entriesOf(services).map(([name, service, place]) => [
      name,
      isMap(service) ? change(name, services) : service,
      place,
    ]),
  );
  return mapOf([...entriesOf(data), ['services', changed, positionOf(data, 'services')]]);
}

/** Loads the projects listed under `include`, each with its own directory and variables. */
function includesOf(data: DataMap, context: LoadContext, trail: readonly string[]): DataMap[] {
  const { include } = data;
  if (include === undefined || include === null) return [];
  return itemsOf(isList(include) ? include : [include]).map(([entry, place]) => {
    const { path = entry, project_directory, env_file } = isMap(entry) ? entry : mapOf([]);
    if (stringsIn(path).some((item) => /^(\w+:\/\/|git@)/.test(item)))
      throw new UsageError(
        `${place?.text}: include: remote files are not supported; download the file and include its path`,
      );
    const files = stringsIn(path).map((item) => resolve(context.folder, item));
    if (files.length === 0) throw new UsageError(`${place?.text}: include names no file`);
    const folder =
      typeof project_directory === 'string' ? resolve(context.folder, project_directory) : dirname(files[0]!);
    const variables =
      env_file === undefined
        ? [join(folder, '.env')]
        : stringsIn(env_file).map((item) => resolve(context.folder, item));
    if (env_file !== undefined)
      for (const missing of variables.filter((item) => !existsSync(item)))
        context.findings.refuse(place, `${pathForDisplay(missing)}: no such file`);
    const lookup = withEnvFiles(variables, context);
    const project = loadFiles(files, { ...context, folder, lookup }, trail);
    return withServices(project, (name, services) => withEnvFilePaths(services[name] as DataMap));
  });
}

/**
 * Extends the context's lookup with the variables of these files. Variables that are already set take precedence. Missing files are
 * skipped.
 */
export function withEnvFiles(files: readonly string[], { lookup, findings }: ReadContext): Lookup {
  const variables: Record<string, string> = Object.create(null);
  const extendedLookup: Lookup = (name) => lookup(name) ?? variables[name];
  for (const file of files.filter((item) => statUserPath(item)?.isFile())) {
    findings.envFiles.add(file);
    Object.assign(variables, readDotEnv(readFile(file), pathForDisplay(file), extendedLookup, { findings }));
  }
  return extendedLookup;
}

/** Resolves `extends` by merging a service over its base service. */
function extend(
  name: string,
  services: DataMap,
  file: string,
  context: LoadContext,
  trail: readonly string[],
): DataMap {
  const service = services[name] as DataMap;
  const { extends: extended, ...rest } = Object.fromEntries(
    entriesOf(service).map((entry) => [entry[0], entry]),
  );
  if (extended === undefined) return service;
  const [, reference, place] = extended;
  const { service: base, file: other } = isMap(reference) ? reference : mapOf([]);
  const step = `${pathForDisplay(file)} ${name}`;
  if (trail.includes(step)) throw new UsageError(`${place?.text}: ${name} extends itself`);
  const [baseFile, baseServices, baseContext] =
    typeof other === 'string' ? loadBaseFile(other, place, context) : [file, services, context];
  if (typeof base !== 'string' || !isMap(baseServices[base]))
    throw new UsageError(
      `${place?.text}: ${name} extends ${JSON.stringify(base)}, which ${pathForDisplay(baseFile)} does not define${didYouMean(String(base), Object.keys(baseServices))}`,
    );
  const inherited = withoutResets(extend(base, baseServices, baseFile, baseContext, [...trail, step]));
  const rebased = typeof other === 'string' ? withEnvFilePaths(inherited, context.folder) : inherited;
  return merge(rebased, mapOf(Object.values(rest)), ['services', name]);
}

/**
 * Rewrites the paths in a service's `env_file` to be relative to `folder`, or else absolute. Merging compares these
 * paths as text, and two files named `a.env` in different directories must stay distinct.
 */
function withEnvFilePaths(service: DataMap, folder?: string): DataMap {
  const { env_file } = service;
  if (!isList(env_file)) return service;
  const entries = itemsOf(env_file).map(([entry, at]): ListItem => {
    if (!isMap(entry) || typeof entry.path !== 'string') return [entry, at];
    const place = positionOf(entry, 'path');
    const absolute = pathAt(entry.path, place);
    const path: MapEntry =
      folder === undefined || place === undefined || isAbsolute(entry.path)
        ? ['path', absolute, place]
        : ['path', relative(folder, absolute), { ...place, folder }];
    return [mapOf([...entriesOf(entry), path]), at];
  });
  return mapOf([...entriesOf(service), ['env_file', listOf(entries), positionOf(service, 'env_file')]]);
}

function loadBaseFile(
  path: string,
  place: Place | undefined,
  context: LoadContext,
): [string, DataMap, LoadContext] {
  const file = resolve(place?.folder ?? context.folder, path);
  const otherContext = { ...context, folder: dirname(file) };
  const documents = readYamlData(readFile(file, place), { ...otherContext, file });
  const data = documents
    .map((document) => withCanonicalServices(document, context))
    .reduce((base, override) => merge(base, override), mapOf([]));
  return [file, mapAt(data, 'services'), otherContext];
}

function readFile(file: string, place?: Place): string {
  try {
    return textOf(readFileSync(file), pathForDisplay(file));
  } catch (cause) {
    if (cause instanceof UsageError) throw cause;
    const { code, message } = cause as NodeJS.ErrnoException;
    const why = code === 'ENOENT' ? 'no such file' : code === 'EISDIR' ? 'is a directory' : message;
    throw new UsageError(`${place === undefined ? '' : `${place.text}: `}${pathForDisplay(file)}: ${why}`, {
      cause,
    });
  }
}

function stringsIn(value: Data): string[] {
  return (isList(value) ? value : [value]).filter((item) => typeof item === 'string');
}

/**
 * Resolves a path as Compose does: relative to the directory of the file that contains it, with `~` as the user's home.
 */
export function pathAt(path: string, place: Place | undefined): string {
  const expanded = path.replace(/^~(?=\/|$)/, homedir());
  return isAbsolute(expanded) ? expanded : resolve(place?.folder ?? '.', expanded);
}
