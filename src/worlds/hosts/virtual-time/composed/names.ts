import type { PlannedService } from '../../../compose/host/plan.ts';
import type { NameMapping } from '../../../sim/names/host-names.ts';

/**
 * Maps each name that services use for each other to the hosts that it resolves to, and to the machines that can resolve it. The
 * test's other hosts can resolve all names. If a name is both a service's name and another service's alias on some network, the
 * test's hosts resolve it to the service of that name.
 */
export function namesOf(
  services: ReadonlyMap<string, PlannedService>,
): ReadonlyMap<string, readonly NameMapping[]> {
  // A service that shares another's network resolves the same names, so only hosts are considered.
  const hosts = [...services].filter(([name, { container }]) => container.service.host === name);
  const resolvers = new Map<string, Map<string, string[]>>();
  for (const [service, { hostsEntries }] of hosts)
    for (const { to, names } of hostsEntries) {
      // Addresses outside the project are unreachable, so their names can be dropped.
      if (!('host' in to)) continue;
      for (const name of names) {
        const targets = resolvers.get(name) ?? new Map<string, string[]>();
        resolvers.set(name, targets.set(to.host, [...(targets.get(to.host) ?? []), service]));
      }
    }
  const hostNames = hosts.map(([name]) => name);
  const mappingFor = (name: string, host: string, knownTo: readonly string[]): NameMapping =>
    hostNames.includes(name) && name !== host
      ? { hosts: [host], knownTo }
      : { hosts: [host], unknownTo: hostNames.filter((other) => !knownTo.includes(other)) };
  return new Map(
    [...resolvers].map(([name, targets]) => [
      name,
      [...targets].map(([host, resolvingHosts]) => mappingFor(name, host, resolvingHosts)),
    ]),
  );
}
