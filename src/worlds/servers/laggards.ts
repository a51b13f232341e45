import { thrownBy } from '../../core/errors/thrown.ts';
import type { NodeLocation, ProcessDeployment } from '../../core/world/process-deployment.ts';
import type { Laggard } from '../../core/world/world.ts';
import { remainingMembers } from './integrity.ts';
import type { ServerCluster } from './server-cluster.ts';
import { within } from './within.ts';

/** The timeout of one call of `caughtUp`. */
export const CATCH_UP_TIMEOUT_MS = 5_000;

/** Calls the deployment's `caughtUp` once for each remaining member, and returns the members that fail it. */
export async function findLaggards(
  deployment: Pick<ProcessDeployment, 'caughtUp' | 'toleratesWipes'>,
  cluster: Pick<ServerCluster, 'members' | 'abandoned' | 'node' | 'run'>,
): Promise<Laggard[]> {
  const nodes = remainingMembers(cluster);
  const responses = await Promise.all(
    nodes.map((node) =>
      within(CATCH_UP_TIMEOUT_MS, async (signal) =>
        deployment.caughtUp!(node, { nodes, cluster, signal }),
      ).then(
        (hasCaughtUp) => (hasCaughtUp ? undefined : 'false'),
        (error: unknown) => thrownBy(error).error,
      ),
    ),
  );
  const { toleratesWipes } = deployment;
  // A module that wipes only some roles may have written `caughtUp` for those roles alone.
  const applies = ({ role }: NodeLocation): boolean =>
    !Array.isArray(toleratesWipes) ||
    toleratesWipes.includes(role) ||
    nodes.some((peer, i) => peer.role === role && responses[i] === undefined);
  return nodes.flatMap((node, i) => {
    const response = responses[i];
    return response !== undefined && applies(node) ? { node: node.id, response } : [];
  });
}
