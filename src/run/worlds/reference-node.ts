import { UsageError } from '../../core/errors/usage-error.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import type { Deployed } from '../../core/world/deploy.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import { COMPARE, REFERENCE } from '../../core/world/server-api.ts';
import { referenceVersionOf } from '../../core/world/server-parameters.ts';
import type { DeployOptions } from '../../core/world/system.ts';
import type { World } from '../../core/world/world.ts';
import { requirePrograms } from '../../worlds/local/programs/missing.ts';
import { installedIn } from '../../worlds/local/programs/required.ts';
import { comparingDeployment, referenceDeployment } from '../../worlds/servers/comparing-deployment.ts';

/** Adapts a deployment to the workload `compare`, and decides whether the world needs a reference node. Remote hosts have no spare. */
export function forComparison(
  { system, spec, workloadOptions: { api } }: SystemTest,
  options: DeployOptions,
  deployed: Deployed,
): { readonly deployed: Deployed; readonly hasReference: boolean } {
  if (spec.workload !== COMPARE || deployed.kind !== 'servers' || api === undefined)
    return { deployed, hasReference: false };
  if (options.changesMembers)
    throw new UsageError('the workload compare does not support membership changes');
  requireReferenceVersion(options, deployed.deployment);
  const isPossible = spec.concurrency === 1 && spec.world !== 'running';
  return {
    deployed: { kind: 'servers', deployment: comparingDeployment(system, options, deployed.deployment) },
    hasReference: isPossible && referenceDeployment(system, options, api) !== undefined,
  };
}

/** Throws a `UsageError` unless the parameter `reference-version` names an installation of the server, or nothing. */
export function requireReferenceVersion(
  { parameters }: DeployOptions,
  { requires = [] }: ProcessDeployment,
): void {
  const version = referenceVersionOf(parameters);
  if (version === undefined) return;
  if (requires.length === 0)
    throw new UsageError('reference-version works only for a system that lists its programs in `requires`');
  requirePrograms(installedIn(version, requires));
}

/** Hides the reference node from generators and nemeses. */
export function withoutReference(world: World): World {
  const { sites } = world;
  return {
    ...world,
    nodes: world.nodes.filter((node) => node !== REFERENCE),
    ...(sites && {
      sites: {
        watch: (watcher) => sites.watch((site, node, now) => node !== REFERENCE && watcher(site, node, now)),
        onHold: (wake) => sites.onHold(wake),
        countSteps: (node) => sites.countSteps(node),
        note: (site, kind) => sites.note(site, kind),
      },
    }),
  };
}
