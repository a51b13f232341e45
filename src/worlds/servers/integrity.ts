import { thrownBy } from '../../core/errors/thrown.ts';
import type { Cluster, IntegrityCheck } from '../../core/world/process-deployment.ts';
import type { IntegrityResult } from '../../core/world/world.ts';
import { within } from './within.ts';

/** How long one check may take, ms. */
const CHECK_WITHIN = 60_000;

/** Runs the integrity checks of a deployment, one after another. */
export async function checkIntegrity(
  checks: Readonly<Record<string, IntegrityCheck>>,
  cluster: Pick<Cluster, 'nodes' | 'run'>,
): Promise<IntegrityResult[]> {
  const results: IntegrityResult[] = [];
  for (const [name, check] of Object.entries(checks)) {
    try {
      const found: unknown = await within(CHECK_WITHIN, () => check.check(cluster.nodes, cluster));
      if (found === null) results.push({ name });
      else if (typeof found === 'string') results.push({ name, violation: found });
      else results.push({ name, error: `it returned ${typeof found}, but must return a text or null` });
    } catch (error) {
      results.push({ name, error: thrownBy(error).error });
    }
  }
  return results;
}
