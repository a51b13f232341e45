import { coverHappenings } from '../../core/coverage/happenings.ts';
import { nodesOf, type SystemTest } from '../../core/spec/resolve.ts';
import { deploy } from '../../core/world/deploy.ts';
import { allOf } from '../../core/world/happening.ts';
import type { RandomStream } from '../../core/world/random.ts';
import { REFERENCE } from '../../core/world/server-api.ts';
import { clientNodesIn, hasRoles } from '../../core/world/topology.ts';
import type { World } from '../../core/world/world.ts';
import { guardedCall } from '../../worlds/sim/guard/guarded-call.ts';
import { faultKindsOf, rejectUnsupportedFaults } from '../perform/fault-kinds.ts';
import { forComparison, withoutReference } from './reference-node.ts';
import { openWorld } from './table.ts';
import type { WorldListeners } from './world-factory.ts';

/** Creates a spec's world and deploys the system in it. Throws a `UsageError` if the world does not support a fault. */
export async function makeWorld(
  resolved: SystemTest,
  random: RandomStream,
  listeners: WorldListeners = {},
): Promise<World> {
  const { spec, system, systemParameters } = resolved;
  const faults = faultKindsOf(resolved);
  const changesMembers = faults.has('members/leave');
  const options = {
    workload: spec.workload,
    bugs: new Set(spec.bugs),
    parameters: systemParameters,
    changesMembers,
    images: spec.images,
  };
  const deploySystem = () => forComparison(resolved, options, deploy(system, options));
  const { deployed, hasReference } =
    spec.world === 'sim' ? guardedCall(random.fork('deploy'), deploySystem) : deploySystem();
  const hasVersions = faults.has('maintenance/upgrade') || spec.upgradeFrom !== undefined;
  const versions =
    deployed.kind === 'servers' && hasVersions && spec.world !== 'running'
      ? (await import('./upgrades.ts')).versionsOf(resolved, deployed.deployment)
      : undefined;
  if (deployed.kind === 'servers') listeners.onDeployed?.(deployed.deployment);
  const { coverage } = listeners;
  // The simulator records the coverage of actors itself, because tracing their events would be slower than running them.
  const coverageListener = coverage && deployed.kind !== 'programs' ? coverHappenings(coverage) : undefined;
  const opened = await openWorld(spec.world, deployed, {
    ...listeners,
    onHappening: allOf([listeners.onHappening, coverageListener]),
    resolved,
    random,
    faults,
    versions,
    changesMembers,
    nodes: [...nodesOf(resolved), ...(hasReference ? [REFERENCE] : [])],
  });
  const world = hasReference ? withoutReference(opened) : opened;
  try {
    rejectUnsupportedFaults(resolved, world);
  } catch (error) {
    await world.stop();
    throw error;
  }
  return hasRoles(resolved.topology) ? { ...world, clientNodes: clientNodesIn(resolved.topology) } : world;
}
