import type { PlannedService } from '../../../compose/host/plan.ts';
import type { Meaning } from '../../../sim/names/host-names.ts';

/**
 * Maps each name that services use for each other to the hosts that it resolves to, and for whom. The test's other
 * hosts know all names. If one service's name is another's alias on some network, those hosts resolve it to the former.
 */
export function namesOf(
  services: ReadonlyMap<string, PlannedService>,
): ReadonlyMap<string, readonly Meaning[]> {
  // A service that shares another's network resolves the same names, so only hosts are considered.
  const hosts = [...services].filter(([name, { container }]) => container.service.host === name);
  const resolvers = new Map<string, Map<string, string[]>>();
  for (const [service, { known }] of hosts)
    for (const { to, names } of known) {
      // Addresses outside the project are unreachable, so their names can be dropped.
      if (!('host' in to)) continue;
      for (const name of names) {
        const targets = resolvers.get(name) ?? new Map<string, string[]>();
        resolvers.set(name, targets.set(to.host, [...(targets.get(to.host) ?? []), service]));
      }
    }
  const all = hosts.map(([name]) => name);
  const meaning = (name: string, host: string, knownTo: readonly string[]): Meaning =>
    all.includes(name) && name !== host
      ? { hosts: [host], knownTo }
      : { hosts: [host], unknownTo: all.filter((one) => !knownTo.includes(one)) };
  return new Map(
    [...resolvers].map(([name, targets]) => [
      name,
      [...targets].map(([host, by]) => meaning(name, host, by)),
    ]),
  );
}
