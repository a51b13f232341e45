import { basename, dirname, resolve } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { pathForDisplay } from '../../../core/text/place.ts';
import type { ComposeProject, ComposeService } from '../project.ts';
import { AddressPlan } from './addresses.ts';
import { checkKeys } from './check-keys.ts';
import { Findings } from './findings.ts';
import { loadFiles, withEnvFiles } from './load-files.ts';
import { type DataMap, entriesOf, isMap, mapOf, positionOf } from './located.ts';
import { mapAt } from './merge.ts';
import { sharesNetworkOf } from './networks.ts';
import { envFilesOf, nameProject } from './project-variables.ts';
import { checkedReplicas, copiesOf, withReplicas } from './replicas.ts';
import { selectServices, withImpliedDependencies } from './selection.ts';
import { readService } from './service.ts';
import { withSharedDirectories } from './shared-directories.ts';
import { reportUnsupported } from './unsupported.ts';

/**
 * The names that Compose allows. They are also used as directory names, so they must not escape the run's directory.
 */
const VALID_NAME = /^(?!\.+$)[\w.-]+$/;

/** Options for reading compose files. */
export interface ComposeOptions {
  /** Compose profiles to enable. Default: the value of `COMPOSE_PROFILES`. */
  readonly profiles?: readonly string[] | undefined;
  /** Starts only these services and their dependencies, as `docker compose up api` does. Default: all services. */
  readonly services?: readonly string[] | undefined;
  /** Variables for interpolation in the files. Default: the environment of this process. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
}

interface ReadOptions extends ComposeOptions {
  /** The project's name if neither a variable nor the files set one. Default: the name of the first file's directory. */
  readonly defaultName?: string | undefined;
}

/**
 * Reads Compose files as Compose does, merging each over the previous ones. Throws a `UsageError` with one
 * `file:line:column: why` line for each mistake, and for each unsupported setting of a selected service.
 */
export function readCompose(files: readonly string[], options: ReadOptions = {}): ComposeProject {
  const { env = process.env } = options;
  const paths = files.map((file) => resolve(file));
  if (paths[0] === undefined) throw new UsageError('name a compose file');
  const folder = dirname(paths[0]);
  const findings = new Findings();
  const variables: Record<string, string | null> = {};
  const shellLookup = (name: string) => {
    variables[name] = env[name] ?? null;
    return env[name];
  };
  const baseLookup = withEnvFiles(envFilesOf(folder, shellLookup), { lookup: shellLookup, findings });
  const { name: projectName, lookup } = nameProject(
    paths,
    { folder, lookup: baseLookup, findings },
    options.defaultName ?? basename(folder),
  );
  const context = { folder, lookup, findings };
  const project = loadFiles(paths, context);
  for (const section of ['services', 'volumes'])
    for (const [name, , place] of entriesOf(mapAt(project, section)))
      if (!VALID_NAME.test(name))
        findings.refuse(
          place,
          `${JSON.stringify(name)} is not a valid name: it may have letters, digits, _, . and -`,
        );
  const declared = mapAt(project, 'services');
  for (const [name, service, place] of entriesOf(declared))
    if (!isMap(service)) findings.refuse(place, `the service ${name} is empty; give it an image or a build`);
  findings.settle();
  const services = mapOf(
    entriesOf(declared).map(([name, service, place]) => [
      name,
      withImpliedDependencies(service as DataMap, declared),
      place,
    ]),
  );
  if (Object.keys(services).length === 0)
    throw new UsageError(`${pathForDisplay(paths[0])}: the compose file has no services`);
  const profiles = options.profiles ?? (lookup('COMPOSE_PROFILES') ?? '').split(/\s*,\s*/).filter(Boolean);
  const selected = selectServices(services, profiles, options.services, findings);
  const selectedMaps = selected.map((name) => mapAt(services, name));
  checkKeys(project, selectedMaps, findings);
  for (const name of selected) reportUnsupported(services[name] as DataMap, services, findings);
  const addresses = new AddressPlan(project, selectedMaps, findings);
  const parsed: ComposeService[] = [];
  for (const name of selected) {
    const place = positionOf(services, name)?.text ?? pathForDisplay(paths[0]!);
    const map = services[name] as DataMap;
    const service = readService(name, map, place, { ...context, project });
    const networkOwner = parsed.find((earlier) =>
      service.isOnMachine ? earlier.isOnMachine : earlier.name === sharesNetworkOf(map, services),
    );
    const placed =
      networkOwner === undefined
        ? service
        : { ...service, host: networkOwner.host, hostname: networkOwner.hostname };
    const replicas = checkedReplicas(map, positionOf(services, name), findings);
    for (const container of [placed, ...copiesOf(placed, replicas)])
      parsed.push({ ...container, addresses: addresses.assign(container.name, map) });
  }
  const names = parsed.map(({ name }) => name);
  for (const { name, place } of parsed.filter(({ name }, i) => names.indexOf(name) !== i))
    findings.refuse(undefined, `${place}: ${name} is also the name of a replica; rename the service`);
  findings.settle();
  if (parsed.length === 0)
    throw new UsageError(`${pathForDisplay(paths[0])}: no service is enabled; select a profile`);
  const all = withReplicas(parsed).map((service) => ({
    ...service,
    dependsOn: service.dependsOn.filter((dependency) => names.includes(dependency.service)),
  }));
  return {
    name: projectName,
    folder,
    services: withSharedDirectories(all, folder, findings),
    variables,
    envFiles: [...findings.envFiles],
    notes: [...findings.notes],
    warnings: [...findings.warnings],
  };
}
