import { claimsConvergence, claimsSessions } from '../../../../workloads/guarantees/checkers-for.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import { deploy } from '../../../core/world/deploy.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { ProcessDeployment } from '../../../core/world/process-deployment.ts';

/** The fewest nodes that keep a majority if one fails. */
export const SMALLEST_CLUSTER = 3;

export function isCluster(nodes: number): boolean {
  return nodes >= SMALLEST_CLUSTER;
}

/** The facts about a cell's system that decide which kinds of run suit it. */
export interface Subject {
  readonly cell: SystemTest;
  readonly deployment: ProcessDeployment;
}

export function deployed(cell: SystemTest): Subject {
  const options = {
    workload: cell.spec.workload,
    bugs: new Set<string>(),
    parameters: cell.systemParameters,
  };
  return { cell, deployment: deploy(cell.system, options).deployment as ProcessDeployment };
}

/** Whether replicas may differ for a while, as the system's guarantees allow. */
export function isWeaklyConsistent({ workloadOptions }: SystemTest): boolean {
  return claimsConvergence(workloadOptions) || claimsSessions(workloadOptions);
}

/** A strongly consistent system usually has a leader, even if its module does not say which node that is. */
export function mayHaveLeader({ cell, deployment }: Subject): boolean {
  return deployment.leads !== undefined || !isWeaklyConsistent(cell);
}

/** The factor by which a server's faults must last longer than usual, from 1 to 3. A server that takes long to settle is slow. */
export function slownessOf({ defaults }: ProcessDeployment, failover?: Nanos): number {
  const factor = failover === undefined ? (defaults?.settle ?? 0) / (10 * SECOND) : failover / (2 * SECOND);
  return Math.min(3, Math.max(1, Math.round(10 * factor) / 10));
}
