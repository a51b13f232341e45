import { claimsConvergence, claimsSessions } from '../../../../workloads/guarantees/checkers-for.ts';
import type { Traits } from '../../../../workloads/operations/operation.ts';
import { traitsOf } from '../../../../workloads/operations/traits.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import { deploy } from '../../../core/world/deploy.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { ProcessDeployment } from '../../../core/world/process-deployment.ts';
import { groupSizeOf } from '../../../core/world/roles.ts';
import { type NodeGroup, topologyOf } from '../../../core/world/topology.ts';

/** The fewest nodes that keep a majority if one fails. */
export const SMALLEST_CLUSTER = 3;

/** The smallest cluster in which a minority has more than one node. */
const LARGE_CLUSTER = 5;

/** The most nodes that a campaign uses. */
export function largeSizeOf({ nodes, roles }: ProcessDeployment): number {
  if (roles !== undefined)
    return Object.values(roles).reduce((sum, role) => {
      const { min, max } = groupSizeOf(role);
      return sum + (role.groups ?? 1) * Math.min(max, Math.max(min, LARGE_CLUSTER));
    }, 0);
  if (!isCluster(nodes.max)) return nodes.min;
  return Math.max(nodes.default, nodes.max >= LARGE_CLUSTER ? LARGE_CLUSTER : SMALLEST_CLUSTER);
}

/** The size of the largest eligible group in a cluster of `nodes`. */
export function largestGroupOf(
  { roles }: ProcessDeployment,
  nodes: number,
  isEligible: (group: NodeGroup) => boolean = () => true,
): number {
  return roles
    ? Math.max(
        ...topologyOf(roles, nodes)
          .filter(isEligible)
          .map((group) => group.nodes.length),
      )
    : nodes;
}

export function isCluster(nodes: number): boolean {
  return nodes >= SMALLEST_CLUSTER;
}

/** The facts about a cell's system that decide which families of faults suit it. */
export interface Subject {
  readonly cell: SystemTest;
  readonly deployment: ProcessDeployment;
  /** The directory of the previous release, if the campaign has one. */
  readonly upgradeFrom?: string | undefined;
}

export function deployed(cell: SystemTest): Subject {
  const options = {
    workload: cell.spec.workload,
    bugs: new Set<string>(),
    parameters: cell.systemParameters,
  };
  return { cell, deployment: asDrawn(deploy(cell.system, options).deployment as ProcessDeployment) };
}

/** The deployment with only the cluster sizes that a campaign may draw. */
export function asDrawn(deployment: ProcessDeployment): ProcessDeployment {
  const { nodes } = deployment;
  return nodes.maxDrawn === undefined
    ? deployment
    : { ...deployment, nodes: { ...nodes, max: nodes.maxDrawn } };
}

/** Whether replicas may differ for a while, as the system's guarantees allow. */
export function isWeaklyConsistent({ workloadOptions }: SystemTest): boolean {
  return claimsConvergence(workloadOptions) || claimsSessions(workloadOptions);
}

/** A strongly consistent system usually has a leader, even if its module does not say which node that is. */
export function mayHaveLeader({ cell, deployment }: Subject): boolean {
  if (deployment.roles !== undefined) return cell.topology.some((group) => group.mayHaveLeader);
  return deployment.leads !== undefined || !isWeaklyConsistent(cell);
}

/** Whether both sides of a partition may accept writes. */
export function mayAcceptConflicts({ cell, deployment }: Subject): boolean {
  return deployment.leads === undefined || isWeaklyConsistent(cell);
}

/** The workload's name or, for a user's workload, the built-in workload that it is like. */
export function builtInWorkloadOf({ workload }: SystemTest): string {
  return workload.like ?? workload.name;
}

export function isTransactional({ cell }: Subject): boolean {
  return operationsOf(cell).some(({ isTransaction }) => isTransaction);
}

/** Whether the workload notices most lost writes. */
export function showsLosses({ cell }: Subject): boolean {
  return !operationsOf(cell).some(({ hidesLosses }) => hidesLosses);
}

function operationsOf(cell: SystemTest): Traits[] {
  return cell.workloadOptions.functions.map((f) => traitsOf(builtInWorkloadOf(cell), f));
}

/** The factor by which a server's faults must last longer than usual, from 1 to 3. A server that takes long to settle is slow. */
export function slownessOf({ defaults }: ProcessDeployment, failover?: Nanos): number {
  const factor = failover === undefined ? (defaults?.settle ?? 0) / (10 * SECOND) : failover / (2 * SECOND);
  return Math.min(3, Math.max(1, Math.round(10 * factor) / 10));
}
