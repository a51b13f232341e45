import { internalErrorIn } from '../../core/errors/error-table.ts';
import { propertyOf } from '../../core/errors/property-of.ts';
import { thrownBy } from '../../core/errors/thrown.ts';
import type { IntegrityCheck, NodeLocation } from '../../core/world/process-deployment.ts';
import type { IntegrityResult } from '../../core/world/world.ts';
import type { ServerCluster } from './server-cluster.ts';
import { within } from './within.ts';

/** Timeout for one check. */
const CHECK_TIMEOUT_MS = 60_000;

/** The members that have not crashed permanently, and were not abandoned while they joined. */
export function remainingMembers(
  cluster: Pick<ServerCluster, 'members' | 'abandoned' | 'node'>,
): NodeLocation[] {
  return cluster.members.filter(({ id }) => !cluster.node(id).gone && !cluster.abandoned.has(id));
}

/** Runs the integrity checks of a deployment, one after another, on the remaining members. */
export async function checkIntegrity(
  checks: Readonly<Record<string, IntegrityCheck>>,
  cluster: Pick<ServerCluster, 'members' | 'abandoned' | 'node' | 'run'>,
): Promise<IntegrityResult[]> {
  const nodes = remainingMembers(cluster);
  const results: IntegrityResult[] = [];
  for (const [name, check] of Object.entries(checks)) {
    try {
      const violation: unknown = await within(CHECK_TIMEOUT_MS, () => check.check(nodes, cluster));
      const diverged = propertyOf(violation, 'diverged');
      if (violation === null) results.push({ name });
      else if (typeof violation === 'string') results.push({ name, violation });
      else if (typeof diverged === 'string') results.push({ name, violation: diverged, hasDiverged: true });
      else results.push({ name, error: `it returned ${typeof violation}, but must return a text or null` });
    } catch (error) {
      const text = thrownBy(error).error;
      const violation = propertyOf(error, 'name') === 'AssertionError' ? text : internalErrorIn(error);
      results.push(violation === undefined ? { name, error: text } : { name, violation });
    }
  }
  return results;
}
