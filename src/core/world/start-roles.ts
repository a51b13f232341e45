import type { Cluster, NodeLocation } from './process-deployment.ts';

/** The default `bootstrap`: for each role in turn, starts its nodes among `nodes` and waits until they are ready. */
export async function startRoles(
  cluster: Cluster,
  nodes: readonly NodeLocation[] = cluster.nodes,
): Promise<void> {
  for (const role of new Set(nodes.map((node) => node.role))) {
    const members = nodes.filter((node) => node.role === role);
    for (const { id } of members) await cluster.start(id, { bootstrap: true });
    await Promise.all(members.map(({ id }) => cluster.ready(id)));
  }
}
