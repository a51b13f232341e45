import type { PlannedService } from '../../../compose/host/plan.ts';
import type { Meaning } from '../../../sim/names/host-names.ts';

/**
 * The names by which services know each other, and for whom each stands. Other hosts of the test know them all; a name that one service has, and another is called so on some
 * network, is for them the former.
 */
export function namesOf(
  services: ReadonlyMap<string, PlannedService>,
): ReadonlyMap<string, readonly Meaning[]> {
  // Those that share the network of another one know what that one knows.
  const hosts = [...services].filter(([name, { container }]) => container.service.host === name);
  const knowers = new Map<string, Map<string, string[]>>();
  for (const [service, { known }] of hosts)
    for (const { to, names } of known) {
      // What lies outside of the project can't be reached, so nothing is lost without its name.
      if (!('host' in to)) continue;
      for (const name of names) {
        const meant = knowers.get(name) ?? new Map<string, string[]>();
        knowers.set(name, meant.set(to.host, [...(meant.get(to.host) ?? []), service]));
      }
    }
  const all = hosts.map(([name]) => name);
  const meaning = (name: string, host: string, knownTo: readonly string[]): Meaning =>
    all.includes(name) && name !== host
      ? { hosts: [host], knownTo }
      : { hosts: [host], unknownTo: all.filter((one) => !knownTo.includes(one)) };
  return new Map(
    [...knowers].map(([name, meant]) => [name, [...meant].map(([host, by]) => meaning(name, host, by))]),
  );
}
