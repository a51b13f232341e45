import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { UsedImages } from '../../../core/spec/test-spec.ts';
import type { NodeLocation, ServerProcess } from '../../../core/world/process-deployment.ts';
import { isRootOnlyUser } from '../../local/users.ts';
import { hostsFile } from '../host/plan.ts';
import { copyNotes, sharedVolumes } from '../host/storage.ts';
import type { ComposeProject } from '../project.ts';
import { prepareStack, type Stack } from '../stack.ts';
import { type Ready, readinessOf } from './readiness.ts';
import { scriptsOf } from './scripts.ts';

/** A stack whose services run on hosts of the linux world, through scripts in their home directories. */
export interface LinuxStack extends Stack {
  /** The readiness check of each service, keyed by name. */
  readonly ready: ReadonlyMap<string, Ready>;
}

/** Runs `prepareStack`, rejects settings that the linux world does not support, and adds a readiness check for each service. */
export async function prepareForHosts(
  project: ComposeProject,
  pinnedImages?: UsedImages,
): Promise<LinuxStack> {
  if (isRootOnlyUser())
    throw new UsageError(
      'in the linux world, compose files need root, since images define their own users: run Momus with sudo --preserve-env',
    );
  const hostNetworked = project.services.find(({ isOnMachine }) => isOnMachine);
  if (hostNetworked !== undefined)
    throw new UsageError(
      `${hostNetworked.place}: network_mode: host uses this machine's network in real time, where a fault cannot target one service; run the test in virtual time, or remove the setting`,
    );
  const addressNotes = addressNotesOf(project);
  const stack = await prepareStack(project, pinnedImages);
  const ready = [...stack.services].map(
    ([name, { container, isJob }]) => [name, readinessOf(container, isJob)] as const,
  );
  const notes = [...stack.notes, ...stack.imageNotes, ...copyNotes(project), ...addressNotes];
  return { ...stack, notes, ready: new Map(ready) };
}

/** Hosts of the linux world keep their own addresses. Throws a `UsageError` if a setting refers to the address of a service. */
function addressNotesOf({ services }: ComposeProject): string[] {
  const settings = JSON.stringify(services.map(({ addresses: _, ...service }) => service));
  const mentioned = new Set(settings.match(/\d+(\.\d+){3}/g));
  for (const { place, name, addresses } of services) {
    const address = addresses.find((each) => mentioned.has(each));
    if (address !== undefined)
      throw new UsageError(
        `${place}: other settings refer to ${name} as ${address}, but static addresses need virtual time; leave out --world linux, or use the service's name there`,
      );
  }
  return services.some(({ addresses }) => addresses.length > 0)
    ? ['ipv4_address and ipam have no effect in the linux world']
    : [];
}

/** Returns a service's directories. A service that shares another's host gets its own subdirectories. */
export function serviceLocationOn(location: NodeLocation, service: string): NodeLocation {
  if (service === location.id) return location;
  // The `@` avoids collisions with volume names.
  const folder = `@${service}`;
  return { ...location, home: join(location.home, folder), data: join(location.data, folder) };
}

/** Writes a service's files into its home directory, before its first start. `locationOf` looks up a host by name. */
export function provision(stack: Stack, service: string, locationOf: (host: string) => NodeLocation): void {
  const location = serviceLocationOn(
    locationOf(stack.services.get(service)!.container.service.host),
    service,
  );
  for (const [name, text] of Object.entries(filesOf(stack, service, locationOf))) {
    const file = join(location.home, name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
}

/** Generates the files for a service's home directory, where `sh start.sh` runs the service. */
export function filesOf(
  { project, services }: Pick<Stack, 'project' | 'services'>,
  service: string,
  locationOf: (host: string) => NodeLocation,
): Readonly<Record<string, string>> {
  const serviceLocation = (name: string) =>
    serviceLocationOn(locationOf(services.get(name)!.container.service.host), name);
  const { container, hostsEntries, unreachableHosts } = services.get(service)!;
  const addressOf = (host: string) => locationOf(host).address;
  const shared = [...sharedVolumes(project.services)].map(
    ([volume, [first]]) => [volume, join(serviceLocation(first!).home, 'shared', volume)] as const,
  );
  return scriptsOf(container, {
    location: serviceLocation(service),
    hosts: hostsFile(hostsEntries, addressOf),
    unreachableAddresses: unreachableHosts.map(addressOf),
    shared: new Map(shared),
  });
}

/** Returns the process that runs a service on its host. */
export function processOf(service: string, location: NodeLocation): ServerProcess {
  return { name: service, command: ['sh', join(serviceLocationOn(location, service).home, 'start.sh')] };
}
