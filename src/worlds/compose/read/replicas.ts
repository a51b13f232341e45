import type { ComposeService } from '../project.ts';
import type { Findings } from './findings.ts';
import { type DataMap, isMap, type Place } from './located.ts';

/** A sanity limit, above the number of hosts that one machine could run. */
const MAX_REPLICAS = 100;

/** Returns the number of containers requested for a service. */
export function replicasOf({ deploy, scale }: DataMap): number {
  return Number((isMap(deploy) ? deploy.replicas : undefined) ?? scale ?? 1);
}

/** Like `replicasOf`, but reports an invalid number. */
export function checkedReplicas(service: DataMap, place: Place | undefined, findings: Findings): number {
  const replicas = replicasOf(service);
  if (Number.isInteger(replicas) && replicas >= 0 && replicas <= MAX_REPLICAS) return replicas;
  findings.refuse(place, `its replicas must be a whole number from 0 to ${MAX_REPLICAS}`);
  return 1;
}

/**
 * Creates the additional replicas of a service, each on its own host: `worker-2` and so on. The service's name resolves
 * to all of them.
 */
export function copiesOf(service: ComposeService, replicas: number): ComposeService[] {
  const { name, host, hostname, aliases } = service;
  return Array.from({ length: Math.max(0, replicas - 1) }, (_, i) => {
    const replicaName = `${name}-${i + 2}`;
    return {
      ...service,
      name: replicaName,
      replicaOf: name,
      aliases: [...new Set([name, ...aliases])],
      ...(host === name && { host: replicaName }),
      ...(hostname === name && { hostname: replicaName }),
    };
  });
}

/** Extends each dependency on a service to all its replicas. */
export function withReplicas(services: readonly ComposeService[]): ComposeService[] {
  return services.map((service) => ({
    ...service,
    dependsOn: service.dependsOn.flatMap((dependency) => [
      dependency,
      ...services
        .filter(({ replicaOf }) => replicaOf === dependency.service)
        .map(({ name }) => ({ ...dependency, service: name })),
    ]),
  }));
}
