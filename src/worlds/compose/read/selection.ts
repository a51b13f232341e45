import { UsageError } from '../../../core/errors/usage-error.ts';
import { didYouMean } from '../../../core/text/did-you-mean.ts';
import type { Findings } from './findings.ts';
import {
  type DataMap,
  entriesOf,
  isList,
  isMap,
  itemsOf,
  type MapEntry,
  mapOf,
  positionOf,
} from './located.ts';
import { mapAt } from './merge.ts';
import { sharesNetworkOf } from './networks.ts';
import { replicasOf } from './replicas.ts';
import { isTrue } from './unsupported.ts';

/** Adds the dependencies that `links` and a shared network imply. */
export function withImpliedDependencies(service: DataMap, all: DataMap): DataMap {
  const declared = mapAt(service, 'depends_on');
  const network = sharesNetworkOf(service, all);
  const links = isList(service.links) ? itemsOf(service.links) : [];
  const implied = [
    ...links.map(([link, place]): MapEntry => [String(link).split(':')[0]!, mapOf([]), place]),
    ...(network === undefined ? [] : [[network, mapOf([]), positionOf(service, 'network_mode')] as const]),
  ].filter(([name]) => !Object.hasOwn(declared, name));
  if (implied.length === 0) return service;
  const dependencies = mapOf([...entriesOf(declared), ...implied]);
  return mapOf([...entriesOf(service), ['depends_on', dependencies, positionOf(service, 'depends_on')]]);
}

/**
 * Returns the services to start, in dependency order. `requested` lists the services that the user named, and defaults to
 * all that the profiles enable.
 */
export function selectServices(
  services: DataMap,
  profiles: readonly string[],
  requested: readonly string[] | undefined,
  findings: Findings,
): string[] {
  const all = Object.keys(services);
  for (const name of requested ?? [])
    if (!all.includes(name))
      throw new UsageError(
        `unknown service ${JSON.stringify(name)}${didYouMean(name, all)}; choose from ${all.join(', ')}`,
      );
  const profilesOf = (name: string) => [mapAt(services, name).profiles ?? []].flat().map(String);
  // Naming a service enables its profiles.
  const active = [...profiles, ...(requested ?? []).flatMap(profilesOf)];
  const isEnabled = (name: string) =>
    profilesOf(name).length === 0 ||
    active.includes('*') ||
    profilesOf(name).some((profile) => active.includes(profile));
  const hasReplicas = (name: string) => replicasOf(mapAt(services, name)) !== 0;

  const order: string[] = [];
  const visit = (name: string, trail: readonly string[]): void => {
    if (order.includes(name)) return;
    for (const [dependency, options, place] of entriesOf(mapAt(mapAt(services, name), 'depends_on'))) {
      const isRequired = !isMap(options) || options.required === undefined || isTrue(options.required);
      if (dependency === name) findings.refuse(place, `${name} depends on itself`);
      else if (trail.includes(dependency))
        findings.refuse(place, `${name} and ${dependency} depend on each other`);
      else if (!all.includes(dependency)) {
        const why = `${name} depends on ${dependency}, which is not a service${didYouMean(dependency, all)}`;
        if (isRequired) findings.refuse(place, why);
        else findings.warn(place, why);
      } else if (hasReplicas(dependency) && (isRequired || isEnabled(dependency))) {
        if (!isEnabled(dependency))
          findings.warn(
            place,
            `${dependency} starts because ${name} needs it; Docker Compose requires enabling its profile`,
          );
        visit(dependency, [...trail, name]);
      }
    }
    order.push(name);
  };
  for (const name of requested ?? all.filter((service) => isEnabled(service) && hasReplicas(service)))
    visit(name, []);
  return order;
}
