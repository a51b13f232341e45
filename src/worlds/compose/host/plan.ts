import { UsageError } from '../../../core/errors/usage-error.ts';
import type { CachedImage } from '../images/cache.ts';
import type { ComposeProject, ComposeService } from '../project.ts';
import { type Container, containerOf } from './container.ts';

/** The plan for running a service on its host, independent of the world. */
export interface PlannedService {
  readonly container: Container;
  /** Whether another service waits for it to complete. */
  readonly isJob: boolean;
  /** Whether another service waits for it to be healthy. */
  readonly isAwaited: boolean;
  /** The entries of its /etc/hosts. */
  readonly hostsEntries: readonly HostsEntry[];
  /** Hosts that it cannot reach, because they share no network with it. */
  readonly unreachableHosts: readonly string[];
  /** With host networking, the ports published by other services, which appear as local ports of this host. */
  readonly published: readonly PublishedPort[];
}

export interface PublishedPort {
  readonly port: number;
  readonly host: string;
  readonly target: number;
}

export interface HostsEntry {
  /** A host of the project, or an address outside it. */
  readonly to: { readonly host: string } | { readonly address: string };
  readonly names: readonly string[];
}

/**
 * Plans each service of a project, keyed by name. Throws a `UsageError` if a service's settings do not fit its image.
 */
export function planServices(
  project: ComposeProject,
  images: ReadonlyMap<string, CachedImage>,
): ReadonlyMap<string, PlannedService> {
  const { services } = project;
  const hosts = services.filter(({ name, host }) => name === host);
  const jobs = new Set(
    services.flatMap(({ dependsOn }) =>
      dependsOn.filter(({ until }) => until === 'completed').map(({ service }) => service),
    ),
  );
  return new Map(
    services.map((service): [string, PlannedService] => {
      const host = hosts.find(({ name }) => name === service.host)!;
      const planned = {
        container: containerOf(service, images.get(service.name)!),
        isJob: jobs.has(service.name),
        isAwaited: services.some(({ dependsOn }) =>
          dependsOn.some(
            (dependency) => dependency.service === service.name && dependency.until === 'healthy',
          ),
        ),
        hostsEntries: hostsEntriesOf(project, host),
        unreachableHosts: hosts.filter((other) => !canReach(host, other)).map(({ name }) => name),
        published: host.isOnMachine ? publishedPorts(services) : [],
      };
      return [service.name, planned];
    }),
  );
}

/** Renders /etc/hosts. `addressOf` returns the address of a host. */
export function hostsFile(
  hostsEntries: PlannedService['hostsEntries'],
  addressOf: (host: string) => string,
): string {
  const lines = hostsEntries.map(
    ({ to, names }) => `${'host' in to ? addressOf(to.host) : to.address} ${names.join(' ')}`,
  );
  return `${['127.0.0.1 localhost', '::1 localhost ip6-localhost ip6-loopback', ...lines].join('\n')}\n`;
}

/** Lists the TCP ports that the services publish on the machine. */
function publishedPorts(services: readonly ComposeService[]): PublishedPort[] {
  return services
    .filter(({ isOnMachine }) => !isOnMachine)
    .flatMap(({ host, ports }) =>
      ports.flatMap(({ published, target, protocol }) =>
        published === null || protocol !== 'tcp' ? [] : [{ port: published, host, target }],
      ),
    );
}

/**
 * Whether two services can reach each other. A service with host networking can reach all containers, though not by
 * name.
 */
function canReach(service: ComposeService, other: ComposeService): boolean {
  const usesHostNetwork = service.isOnMachine || other.isOnMachine;
  const hasNetwork = (service: ComposeService) => Object.keys(service.networks).length > 0;
  return shareNetwork(service, other) || (usesHostNetwork && hasNetwork(service) && hasNetwork(other));
}

/** Whether two services share a network. */
function shareNetwork(service: ComposeService, other: ComposeService): boolean {
  return (
    service === other ||
    Object.keys(service.networks).some((network) => Object.hasOwn(other.networks, network))
  );
}

/** Returns the names that a service can resolve, following Compose's rules. */
function hostsEntriesOf({ name: project, services }: ComposeProject, self: ComposeService): HostsEntry[] {
  const neighbors = services.filter((other) => shareNetwork(self, other));
  const hostsEntries = neighbors.map(({ name, host, hostname, aliases, networks }): HostsEntry => {
    const networkAliases = Object.keys(self.networks).flatMap((network) => networks[network] ?? []);
    const names = [...(name === self.name ? [hostname, name] : [name]), ...aliases, ...networkAliases];
    return { to: { host }, names: [...new Set([...names, `${project}-${name}-1`])] };
  });
  const links = self.links.flatMap(([name, to]): HostsEntry[] => {
    const service = neighbors.find(({ name, addresses }) => name === to || addresses.includes(to));
    if (service !== undefined) return [{ to: { host: service.host }, names: [name] }];
    if (to === 'host-gateway') {
      const machine = services.find(({ isOnMachine }) => isOnMachine);
      // Without a service that uses host networking, the machine is not a host of the run.
      return machine === undefined ? [] : [{ to: { host: machine.host }, names: [name] }];
    }
    if (/^[\d.]+$|:/.test(to)) return [{ to: { address: to }, names: [name] }];
    const why = services.some((candidate) => candidate.name === to)
      ? 'with which it shares no network'
      : 'which is not a service';
    throw new UsageError(`${self.place}: ${self.name} links to ${to}, ${why}`);
  });
  return [...hostsEntries, ...links];
}
