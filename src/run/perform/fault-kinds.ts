import { requireSupportedFaults } from '../../core/controller/supported-faults.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { CLIENTS, type FaultKind } from '../../core/faults/fault.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import { kindsIn, policyIn } from '../../core/spec/script.ts';
import type { World } from '../../core/world/world.ts';

/** The kinds of faults that the nemeses or the script of a test use. */
export function faultKindsOf(resolved: SystemTest): ReadonlySet<FaultKind> {
  return new Set([...drawnKinds(resolved), ...kindsIn(resolved.spec.script)]);
}

/** The versions that the nemeses or the script of a test name. */
export function upgradeTargetsOf({ spec, nemeses }: SystemTest): string[] {
  const upgrading = nemeses.filter(({ nemesis, parameters }) =>
    nemesis.uses(parameters, spec.model).has('maintenance/upgrade'),
  );
  const versions = [
    ...(spec.script === undefined ? upgrading : []).map(({ parameters }) => parameters.version),
    ...(spec.script?.faults ?? []).map((fault) => ('version' in fault ? fault.version : undefined)),
  ];
  return [...new Set(versions.filter((value) => typeof value === 'string'))];
}

/** Whether a run of the test may cut the power of a node. */
export function mayLosePower(resolved: SystemTest): boolean {
  const { script } = resolved.spec;
  return (script === undefined ? drawnKinds(resolved) : kindsIn(script)).has('disk/lose-unsynced');
}

/** False for the workloads whose checkers assume that a kill ends the whole node. */
export function permitsSingleKills({ workload }: SystemTest): boolean {
  return !['compare', 'lease'].includes(workload.like ?? workload.name);
}

/** Throws a `UsageError` if a nemesis or the script of a test needs a fault that the world cannot inject. */
export function rejectUnsupportedFaults(test: SystemTest, world: World): void {
  const { spec, nemeses, workload } = test;
  if (!permitsSingleKills(test) && faultKindsOf(test).has('process/kill-one'))
    throw new UsageError(`the workload ${workload.name} does not support the kill of a single process`);
  for (const { nemesis, parameters } of nemeses) {
    const kinds = nemesis.uses(parameters, spec.model);
    if (parameters.between === CLIENTS && (!test.servers || world.kind === 'stdio'))
      throw new UsageError(
        `nemesis ${nemesis.name}: between=clients needs servers; these clients send no packets`,
      );
    requireSupportedFaults(`nemesis ${nemesis.name}`, kinds, world, nemesis.shapes?.(parameters));
  }
  requireSupportedFaults('the script', kindsIn(spec.script), world, policyIn(spec.script));
}

function drawnKinds({ spec, nemeses }: SystemTest): ReadonlySet<FaultKind> {
  return new Set(nemeses.flatMap(({ nemesis, parameters }) => [...nemesis.uses(parameters, spec.model)]));
}
