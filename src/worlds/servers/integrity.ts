import { thrownBy } from '../../core/errors/thrown.ts';
import type { IntegrityCheck } from '../../core/world/process-deployment.ts';
import type { IntegrityResult } from '../../core/world/world.ts';
import type { ServerCluster } from './server-cluster.ts';
import { within } from './within.ts';

/** Timeout for one check. */
const CHECK_TIMEOUT_MS = 60_000;

/** Runs the integrity checks of a deployment, one after another, on the nodes that still exist. */
export async function checkIntegrity(
  checks: Readonly<Record<string, IntegrityCheck>>,
  cluster: Pick<ServerCluster, 'members' | 'node' | 'run'>,
): Promise<IntegrityResult[]> {
  const nodes = cluster.members.filter(({ id }) => !cluster.node(id).gone);
  const results: IntegrityResult[] = [];
  for (const [name, check] of Object.entries(checks)) {
    try {
      const found: unknown = await within(CHECK_TIMEOUT_MS, () => check.check(nodes, cluster));
      if (found === null) results.push({ name });
      else if (typeof found === 'string') results.push({ name, violation: found });
      else results.push({ name, error: `it returned ${typeof found}, but must return a text or null` });
    } catch (error) {
      results.push({ name, error: thrownBy(error).error });
    }
  }
  return results;
}
