import { readFileSync } from 'node:fs';
import { statUserPath } from '../../../core/runtime/stat-user-path.ts';
import { pathForDisplay } from '../../../core/text/place.ts';
import { textOf } from '../../../core/text/text-of.ts';
import type { ServiceContext } from './context.ts';
import { readDotEnv, readRawEnv } from './dot-env.ts';
import type { Lookup } from './interpolate.ts';
import { pathAt } from './load-files.ts';
import { positionOf } from './located.ts';
import type { Settings } from './settings.ts';
import { isTrue } from './unsupported.ts';

/** Returns a service's environment. Each `env_file` is applied in order, and `environment` overrides them. */
export function environmentOf(service: Settings, options: ServiceContext): Record<string, string> {
  const explicit = resolvedVariables(service, 'environment', options);
  const variables = new Map<string, string>();
  const lookup: Lookup = (name) => options.lookup(name) ?? explicit.get(name);
  for (const file of service.each('env_file')) {
    const assigned = readEnvFile(file, lookup, Object.fromEntries(variables), options);
    for (const [name, value] of Object.entries(assigned)) variables.set(name, value);
  }
  for (const [name, value] of explicit) {
    if (value === undefined) variables.delete(name);
    else variables.set(name, value);
  }
  return Object.fromEntries(variables);
}

/** Reads a map of variables. A name without a value takes it from the shell or `.env`, and is undefined if neither sets it. */
export function resolvedVariables(
  settings: Settings,
  key: string,
  { lookup }: ServiceContext,
): ReadonlyMap<string, string | undefined> {
  const { map } = settings.within(key);
  const lookupFor = (name: string) => {
    const place = positionOf(map, name);
    // In an included project, a name in list form gets its value from that project's variables (see `Place.isListed`).
    return (key === 'environment' && place?.isListed && place.lookup) || lookup;
  };
  return new Map(
    Object.entries(settings.record(key)).map(([name, value]) => [name, value ?? lookupFor(name)(name)]),
  );
}

function readEnvFile(
  file: Settings,
  lookup: Lookup,
  earlier: Readonly<Record<string, string>>,
  { findings }: ServiceContext,
): Record<string, string> {
  const place = positionOf(file.map, 'path');
  const path = pathAt(file.text('path') ?? '', place);
  const displayPath = pathForDisplay(path);
  const stats = statUserPath(path);
  if (!stats || stats.isDirectory()) {
    if (stats) findings.refuse(place, `${displayPath}: is a directory`);
    else if (file.map.required === undefined || isTrue(file.map.required))
      findings.refuse(place, `${displayPath}: no such file; required: false makes it optional`);
    return {};
  }
  findings.envFiles.add(path);
  const text = textOf(readFileSync(path), displayPath);
  const format = file.text('format');
  if (format === 'raw') return readRawEnv(text, displayPath, lookup);
  if (format)
    file.refuse('format', `unknown env_file format ${JSON.stringify(format)}; use raw, or leave it out`);
  return readDotEnv(text, displayPath, lookup, { findings, earlier });
}
