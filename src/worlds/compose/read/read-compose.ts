import { basename, dirname, join, resolve } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { statsAt } from '../../../core/runtime/stats-at.ts';
import { didYouMean } from '../../../core/text/did-you-mean.ts';
import { shownFile } from '../../../core/text/place.ts';
import type { ComposeProject, ComposeService } from '../project.ts';
import { Findings } from './findings.ts';
import { loadFiles, withFiles } from './load-files.ts';
import { type DataMap, entriesOf, isMap, mapOf, placeOf } from './located.ts';
import { mapAt, merge } from './merge.ts';
import { sharesNetworkOf } from './networks.ts';
import { isTrue, refuse } from './refusals.ts';
import { checkedReplicas, copiesOf, replicasOf, withReplicas } from './replicas.ts';
import { readService } from './service.ts';
import { Settings } from './settings.ts';

/** Names as compose permits them. They also name folders, so none may lead out of those of a run. */
const NAME = /^(?!\.+$)[\w.-]+$/;

/** Options for reading compose files. */
export interface ComposeOptions {
  /** Compose profiles to enable. Default: the value of `COMPOSE_PROFILES`. */
  readonly profiles?: readonly string[] | undefined;
  /** These services and what they depend on, as in `docker compose up api`. Default: all. */
  readonly services?: readonly string[] | undefined;
  /** Variables for interpolation in the files. Default: the environment of this process. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
}

/**
 * Reads compose files as compose does, each over those before it. Throws a `UsageError` with a line `file:line:column: why` for each
 * mistake, and for each setting of a service that is to run that can't be had here.
 */
export function readCompose(files: readonly string[], options: ComposeOptions = {}): ComposeProject {
  const { env = process.env } = options;
  const paths = files.map((file) => resolve(file));
  if (paths[0] === undefined) throw new UsageError('name a compose file');
  const folder = dirname(paths[0]);
  const findings = new Findings();
  const variables: Record<string, string | null> = {};
  const outside = (name: string) => {
    variables[name] = env[name] ?? null;
    return env[name];
  };
  const lookup = withFiles([join(folder, '.env')].filter(isFile), outside, findings);
  const project = loadFiles(paths, { folder, lookup, findings });
  for (const part of ['services', 'volumes'])
    for (const [name, , place] of entriesOf(mapAt(project, part)))
      if (!NAME.test(name))
        findings.refuse(
          place,
          `${JSON.stringify(name)} is not a valid name: it may have letters, digits, _, . and -`,
        );
  findings.settle();
  // Merging with nothing removes what `!reset` marks, also where no other file has it.
  const merged = changed(mapAt(project, 'services'), (service) => merge(mapOf([]), service));
  const services = changed(merged, (service) => withAllNeeds(service, merged));
  if (Object.keys(services).length === 0) throw new UsageError(`${shownFile(paths[0])}: it has no services`);
  const profiles = options.profiles ?? (lookup('COMPOSE_PROFILES') ?? '').split(',').filter(Boolean);
  const started = inOrder(services, chosen(services, profiles, options.services), findings);
  for (const name of started) refuse(services[name] as DataMap, services, findings);
  const read: ComposeService[] = [];
  for (const name of started) {
    const place = placeOf(services, name)?.text ?? shownFile(paths[0]!);
    const map = services[name] as DataMap;
    const service = readService(name, map, place, { project, lookup, findings });
    const other = read.find((before) =>
      service.isOnMachine ? before.isOnMachine : before.name === sharesNetworkOf(map, services),
    );
    const placed = other === undefined ? service : { ...service, host: other.host, hostname: other.hostname };
    const replicas = checkedReplicas(map, placeOf(services, name), findings);
    read.push(placed, ...copiesOf(placed, replicas));
  }
  const names = read.map(({ name }) => name);
  for (const { name, place } of read.filter(({ name }, i) => names.indexOf(name) !== i))
    findings.refuse(undefined, `${place}: ${name} is also the name of a replica; rename the service`);
  findings.settle();
  const name =
    new Settings(project, findings).text('name') ?? lookup('COMPOSE_PROJECT_NAME') ?? basename(folder);
  return {
    name: name.toLowerCase().replace(/[^a-z0-9_-]/g, ''),
    folder,
    services: withReplicas(read),
    variables,
    notes: [...findings.notes],
  };
}

function changed(services: DataMap, change: (service: DataMap) => DataMap): DataMap {
  return mapOf(entriesOf(services).map(([name, service, at]) => [name, change(service as DataMap), at]));
}

/** A service that shares the network of another one depends on it. */
function withAllNeeds(service: DataMap, all: DataMap): DataMap {
  const other = sharesNetworkOf(service, all);
  const needs = mapAt(service, 'depends_on');
  if (other === undefined || Object.hasOwn(needs, other)) return service;
  const more = mapOf([...entriesOf(needs), [other, mapOf([]), placeOf(service, 'network_mode')]]);
  return mapOf([...entriesOf(service), ['depends_on', more, placeOf(service, 'depends_on')]]);
}

/** The services that were asked for by name, or all that no profile holds back. */
function chosen(
  services: DataMap,
  profiles: readonly string[],
  asked: readonly string[] | undefined,
): string[] {
  const all = Object.keys(services);
  for (const name of asked ?? [])
    if (!all.includes(name))
      throw new UsageError(
        `unknown service ${JSON.stringify(name)}${didYouMean(name, all)}; there are ${all.join(', ')}`,
      );
  if (asked !== undefined) return [...asked];
  return all.filter((name) => {
    const { profiles: own } = services[name] as DataMap;
    if (replicasOf(services[name] as DataMap) === 0) return false;
    const needed = Array.isArray(own) ? own.map(String) : [];
    return (
      needed.length === 0 || profiles.includes('*') || needed.some((profile) => profiles.includes(profile))
    );
  });
}

/** Each service after those that it depends on, which come along. */
function inOrder(services: DataMap, names: readonly string[], findings: Findings): string[] {
  const order: string[] = [];
  const visit = (name: string, trail: readonly string[]): void => {
    if (order.includes(name)) return;
    const needs = new Settings((services[name] as DataMap).depends_on, findings).map;
    for (const [other, how, place] of entriesOf(needs)) {
      if (other === name) findings.refuse(place, `${name} depends on itself`);
      else if (trail.includes(other)) findings.refuse(place, `${name} and ${other} depend on each other`);
      else if (Object.hasOwn(services, other)) visit(other, [...trail, name]);
      else if (!isMap(how) || how.required === undefined || isTrue(how.required))
        findings.refuse(
          place,
          `${name} depends on ${other}, which is not a service${didYouMean(other, Object.keys(services))}`,
        );
    }
    order.push(name);
  };
  for (const name of names) visit(name, []);
  return order;
}

function isFile(path: string): boolean {
  return statsAt(path)?.isFile() ?? false;
}
