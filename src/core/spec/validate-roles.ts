import type { NodeId } from '../faults/fault.ts';
import type { Promised } from '../world/liveness.ts';
import { COMPARE } from '../world/server-api.ts';
import type { Guarantee, System } from '../world/system.ts';
import { groupOf, type Topology, toleratesLoss } from '../world/topology.ts';
import type { SpecInput } from './schema.ts';
import type { Script } from './script.ts';
import type { SpecErrors } from './spec-errors.ts';

interface TestWithRoles {
  readonly system: System;
  readonly topology: Topology;
  readonly workload: string;
  readonly safety: readonly Guarantee[];
  readonly liveness: readonly Promised[];
  /** Whether any role declares that it tolerates a loss. */
  readonly isTolerant: boolean;
}

/** Rejects the features that assume equal nodes, and the steps of a script that the roles rule out. */
export function validateRoles(
  { system, topology, workload, safety, liveness, isTolerant }: TestWithRoles,
  { script }: SpecInput,
  mistakes: SpecErrors,
): void {
  const reject = (field: string, what: string): void =>
    mistakes.add([field], `${system.name} declares roles, which cannot be combined with ${what}`);
  const declares = (name: string): boolean => liveness.some(({ property }) => property === name);
  if (workload === COMPARE || workload === 'cap') reject('workload', `the workload ${workload}`);
  if (declares('availability')) reject('system', 'the guarantee availability');
  if ((system.nodeNames ?? system.firstNode) !== undefined) reject('system', 'nodeNames or firstNode');
  if (declares('majority-progress') && !isTolerant)
    mistakes.add(
      ['system'],
      `${system.name} declares majority-progress, but none of its roles sets tolerates`,
    );
  const converges =
    safety.includes('eventual') || safety.includes('strong-eventual') || declares('convergence');
  if (converges && !topology.some(({ storesData }) => storesData))
    mistakes.add(
      ['system'],
      `${system.name} is eventually consistent; set stores: true for the roles that store the clients' data`,
    );
  if (script !== undefined) validateSteps(script as Script, topology, mistakes);
}

function validateSteps({ operations = [], faults }: Script, topology: Topology, mistakes: SpecErrors): void {
  for (const [i, { node }] of operations.entries())
    if (groupOf(topology, node)?.hasClients === false)
      mistakes.add(['script', 'operations', i, 'node'], `the role of ${node} has no clients`);
  const lost = new Set<NodeId>();
  for (const [i, fault] of faults.entries()) {
    const group = 'node' in fault ? groupOf(topology, fault.node) : undefined;
    if (group === undefined) continue;
    const reject = (field: string): void =>
      mistakes.add(
        ['script', 'faults', i],
        `${fault.kind}: roles.${group.role}.${field} does not permit this fault`,
      );
    if (fault.kind === 'process/kill' && fault.forever && !toleratesLoss([group], lost.add(fault.node)))
      reject('tolerates');
    if (fault.kind === 'members/leave' && !group.mayChangeMembers) reject('members');
    if (fault.kind === 'maintenance/run' && group.operations?.includes(fault.operation) === false)
      reject('maintenance');
  }
}
