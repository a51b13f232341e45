import type { NodeId } from '../faults/fault.ts';
import type { NodeLocation, ProcessDeployment, ServerProcess } from './process-deployment.ts';
import { placementOf } from './topology.ts';

/** The processes that `node` would run in a cluster of `nodes`, at made-up locations. Empty if they are not known before a run. */
export function sampleProcesses(
  deployment: Pick<ProcessDeployment, 'processes' | 'roles'>,
  node: NodeId,
  nodes: readonly NodeId[],
): ServerProcess[] {
  const locations = nodes.map(
    (id, i): NodeLocation => ({
      id,
      number: i + 1,
      ...placementOf(deployment.roles, id),
      address: `10.0.0.${i + 1}`,
      data: '/node/data',
      home: '/node/home',
    }),
  );
  try {
    return [...deployment.processes(locations[nodes.indexOf(node)]!, locations, { bootstrap: true })];
  } catch {
    // It may need more nodes, or the results of `bootstrap`. A real mistake fails the run.
    return [];
  }
}
