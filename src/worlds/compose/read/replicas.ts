import type { ComposeService } from '../project.ts';
import type { Findings } from './findings.ts';
import { type DataMap, isMap, type Place } from './located.ts';

/** More hosts than this machine could run. */
const MAX_REPLICAS = 100;

/** How many containers of a service there are to be. */
export function replicasOf({ deploy, scale }: DataMap): number {
  return Number((isMap(deploy) ? deploy.replicas : undefined) ?? scale ?? 1);
}

/** As `replicasOf`, and refuses a number that can't be. */
export function checkedReplicas(service: DataMap, place: Place | undefined, findings: Findings): number {
  const replicas = replicasOf(service);
  if (Number.isInteger(replicas) && replicas >= 0 && replicas <= MAX_REPLICAS) return replicas;
  findings.refuse(place, `its replicas must be a whole number from 0 to ${MAX_REPLICAS}`);
  return 1;
}

/** Further containers of a service, each a host of its own: `worker-2` and so on. The others reach all of them by the name of the service. */
export function copiesOf(service: ComposeService, replicas: number): ComposeService[] {
  const { name, host, hostname, aliases } = service;
  return Array.from({ length: Math.max(0, replicas - 1) }, (_, i) => {
    const own = `${name}-${i + 2}`;
    return {
      ...{ ...service, name: own, replicaOf: name, aliases: [...new Set([name, ...aliases])] },
      ...(host === name && { host: own }),
      ...(hostname === name && { hostname: own }),
    };
  });
}

/** Services of which each also waits for the replicas of those that it depends on. */
export function withReplicas(services: readonly ComposeService[]): ComposeService[] {
  return services.map((service) => ({
    ...service,
    dependsOn: service.dependsOn.flatMap((needed) => [
      needed,
      ...services
        .filter(({ replicaOf }) => replicaOf === needed.service)
        .map(({ name }) => ({ ...needed, service: name })),
    ]),
  }));
}
