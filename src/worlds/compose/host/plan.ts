import { UsageError } from '../../../core/errors/usage-error.ts';
import type { CachedImage } from '../images/cache.ts';
import type { ComposeProject, ComposeService } from '../project.ts';
import { type Container, containerOf } from './container.ts';

/** A service as it is to run on its host, whatever world has that. */
export interface PlannedService {
  readonly container: Container;
  /** Whether others wait until it has done its work. */
  readonly isJob: boolean;
  /** Whether another service waits until it is healthy. */
  readonly isAwaited: boolean;
  /** Names that it knows, as lines of /etc/hosts. */
  readonly known: readonly HostsEntry[];
  /** Hosts that it can't reach, since they share no network with it. */
  readonly apart: readonly string[];
  /** Ports of others that its host has as its own, since it is the machine itself. */
  readonly published: readonly PublishedPort[];
}

export interface PublishedPort {
  readonly port: number;
  readonly host: string;
  readonly target: number;
}

export interface HostsEntry {
  /** The host's name, or an address outside of the project. */
  readonly to: { readonly host: string } | { readonly address: string };
  readonly names: readonly string[];
}

/** Plans each service of a project, by its name. Throws a `UsageError` for what its image can't do. */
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
          dependsOn.some((one) => one.service === service.name && one.until === 'healthy'),
        ),
        known: knownTo(project, host),
        apart: hosts.filter((other) => !reach(host, other)).map(({ name }) => name),
        published: host.isOnMachine ? publishedPorts(services) : [],
      };
      return [service.name, planned];
    }),
  );
}

/** The content of /etc/hosts. `addressOf`: that of a host, by its name. */
export function hostsFile(known: PlannedService['known'], addressOf: (host: string) => string): string {
  const lines = known.map(
    ({ to, names }) => `${'host' in to ? addressOf(to.host) : to.address} ${names.join(' ')}`,
  );
  return `${['127.0.0.1 localhost', '::1 localhost ip6-localhost ip6-loopback', ...lines].join('\n')}\n`;
}

/** Ports that the services publish, which are ports of the machine. */
function publishedPorts(services: readonly ComposeService[]): PublishedPort[] {
  return services
    .filter(({ isOnMachine }) => !isOnMachine)
    .flatMap(({ host, ports }) =>
      ports.flatMap(({ published, target, protocol }) =>
        published === null || protocol !== 'tcp' ? [] : [{ port: published, host, target }],
      ),
    );
}

/** Whether two services can reach each other. The machine and its containers do, though they don't know each other's names. */
function reach(one: ComposeService, other: ComposeService): boolean {
  const isMachine = one.isOnMachine || other.isOnMachine;
  const hasNetwork = (service: ComposeService) => Object.keys(service.networks).length > 0;
  return meet(one, other) || (isMachine && hasNetwork(one) && hasNetwork(other));
}

/** Whether two services share a network. */
function meet(one: ComposeService, other: ComposeService): boolean {
  return one === other || Object.keys(one.networks).some((network) => Object.hasOwn(other.networks, network));
}

/** Services that it can reach by their names, as compose resolves them. */
function knownTo({ name: project, services }: ComposeProject, self: ComposeService): HostsEntry[] {
  const near = services.filter((other) => meet(self, other));
  const known = near.map(({ name, host, hostname, aliases, networks }): HostsEntry => {
    const common = Object.keys(self.networks).flatMap((network) => networks[network] ?? []);
    const names = [...(name === self.name ? [hostname, name] : [name]), ...aliases, ...common];
    return { to: { host }, names: [...new Set([...names, `${project}-${name}-1`])] };
  });
  const links = self.links.flatMap(([name, to]): HostsEntry[] => {
    const service = near.find((one) => one.name === to);
    if (service !== undefined) return [{ to: { host: service.host }, names: [name] }];
    if (to === 'host-gateway') {
      const machine = services.find(({ isOnMachine }) => isOnMachine);
      // Without such a service the machine itself is no host of the run.
      return machine === undefined ? [] : [{ to: { host: machine.host }, names: [name] }];
    }
    if (/^[\d.]+$|:/.test(to)) return [{ to: { address: to }, names: [name] }];
    const why = services.some((one) => one.name === to)
      ? 'with which it shares no network'
      : 'which is no service';
    throw new UsageError(`${self.place}: ${self.name} links to ${to}, ${why}`);
  });
  return [...known, ...links];
}
