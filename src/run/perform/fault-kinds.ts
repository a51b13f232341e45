import type { FaultKind } from '../../core/faults/fault.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import { kindsIn } from '../../core/spec/script.ts';

/** The kinds of faults that the nemeses or the script of a test use. */
export function faultKindsOf(resolved: SystemTest): ReadonlySet<FaultKind> {
  return new Set([...drawnKinds(resolved), ...kindsIn(resolved.spec.script)]);
}

/** Whether a run of the test may cut the power of a node. */
export function mayLosePower(resolved: SystemTest): boolean {
  const { script } = resolved.spec;
  return (script === undefined ? drawnKinds(resolved) : kindsIn(script)).has('disk/lose-unsynced');
}

function drawnKinds({ spec, nemeses }: SystemTest): ReadonlySet<FaultKind> {
  return new Set(nemeses.flatMap(({ nemesis, parameters }) => [...nemesis.uses(parameters, spec.model)]));
}
