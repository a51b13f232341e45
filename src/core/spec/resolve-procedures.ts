// Decides where wipes and procedures may run, so that no checker blames a system for their intended effects.
import { claimsConvergence, claimsSessions } from '../../../workloads/guarantees/checkers-for.ts';
import type { Workload, WorkloadOptions } from '../../../workloads/shared/workload.ts';
import type { Fault, NodeId } from '../faults/fault.ts';
import { destroys } from '../faults/kinds.ts';
import { type MaintenanceRules, WIPE } from '../world/maintenance-rules.ts';
import { own } from '../world/own.ts';
import type { Procedure, ProcessDeployment } from '../world/process-deployment.ts';
import { COMPARE } from '../world/server-api.ts';
import { nodesIn, type Topology } from '../world/topology.ts';
import type { ResolvedNemesis } from './resolve-nemeses.ts';
import type { SpecErrors } from './spec-errors.ts';
import type { TestSpec } from './test-spec.ts';

export interface ProcedureContext {
  readonly deployment: ProcessDeployment;
  readonly topology: Topology;
  readonly workload: Workload;
  readonly workloadOptions: WorkloadOptions;
}

/** Their checkers must know of each stop of a node, and see only the fault that begins a procedure. */
const STOP_SENSITIVE = [COMPARE, 'lease', 'cap'];

/** Their reads return the written values themselves. */
const CHECKED_AFTER_LOSS = ['register', 'set'];

/** See `MaintenanceRules.procedures`. */
export function proceduresOf(context: ProcedureContext): MaintenanceRules['procedures'] {
  const declared = Object.entries(context.deployment.procedures ?? {});
  return {
    [WIPE]: wipeTargetsOf(context),
    ...Object.fromEntries(declared.map(([name, procedure]) => [name, targetsOf(procedure, context)])),
  };
}

function wipeTargetsOf(context: ProcedureContext): NodeId[] | string {
  const {
    deployment: { toleratesWipes: roles },
    workloadOptions,
  } = context;
  if (!roles) return 'the module does not set toleratesWipes';
  if (claimsConvergence(workloadOptions) || claimsSessions(workloadOptions))
    return 'under weak consistency, a node may have the only copy of a write';
  return targetsOf({ needsPeers: true, ...(roles !== true && { roles }) }, context);
}

function targetsOf(
  { roles, needsPeers, losesWrites }: Partial<Procedure>,
  { topology, workload, workloadOptions }: ProcedureContext,
): NodeId[] | string {
  if (STOP_SENSITIVE.includes(workload.like ?? workload.name))
    return `the workload ${workload.name} does not support it`;
  if (workloadOptions.inTime.some(({ property }) => property === 'availability'))
    return 'it cannot be combined with the guarantee availability';
  if (losesWrites && !CHECKED_AFTER_LOSS.includes(workload.name))
    return `losesWrites needs the workload ${CHECKED_AFTER_LOSS.join(' or ')}`;
  const groups = topology.filter(
    ({ role, isDependency, nodes }) =>
      (roles?.includes(role!) ?? !isDependency) && (!needsPeers || nodes.length > 1),
  );
  return groups.length === 0 ? 'it needs a group of several nodes' : nodesIn(groups);
}

/** Returns undefined for a permitted wipe or procedure, and for any other fault. */
export function whyNotPermitted(fault: Fault, { procedures }: MaintenanceRules): string | undefined {
  if (fault.kind !== 'maintenance/wipe' && fault.kind !== 'maintenance/procedure') return undefined;
  const name = fault.kind === 'maintenance/wipe' ? WIPE : fault.operation;
  const nodes = own(procedures, name) ?? `unknown procedure "${name}"`;
  if (typeof nodes === 'string') return nodes;
  return nodes.includes(fault.node) ? undefined : `${name} does not apply to the role of ${fault.node}`;
}

/** Rejects the faults that could remove a second copy of the data, or a node that a procedure waits for. */
export function validateProcedures(
  spec: TestSpec,
  nemeses: readonly ResolvedNemesis[],
  rules: MaintenanceRules,
  mistakes: SpecErrors,
): void {
  const { script, model } = spec;
  const kinds =
    script?.faults.map(({ kind }) => kind) ??
    nemeses.flatMap(({ nemesis, parameters }) => [...nemesis.uses(parameters, model)]);
  if (!kinds.includes('maintenance/wipe') && !kinds.includes('maintenance/procedure')) return;
  const reject = (reason: string): void =>
    mistakes.add([script ? 'script' : 'nemeses'], `wipes and procedures ${reason}`);
  const killsForever =
    script?.faults.some((fault) => 'forever' in fault && fault.forever) ??
    nemeses.some(({ parameters }) => parameters.restart === false);
  if (killsForever || kinds.some((kind) => kind === 'members/leave' || destroys(kind, 'data')))
    reject('cannot be combined with permanent kills, membership changes or corruption');
  if (!Object.values(rules.procedures).some(Array.isArray)) reject('are not permitted in this test');
  if (!mistakes.none) mistakes.throwAll();
}
