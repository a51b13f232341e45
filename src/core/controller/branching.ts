import type { FaultKind } from '../faults/fault.ts';
import { REPAIRS } from '../faults/repair.ts';
import type { Generator, Planned } from '../generator/generator.ts';
import { type Nanos, SECOND } from '../world/nanos.ts';
import type { BranchPoints } from '../world/random.ts';

/** Time without a new fault after the moment at which a run branches. */
const QUIET: Nanos = 2 * SECOND;

/**
 * Faults of a run that branches, drawn or from a script: those that were to come soon after its moment are left out. Their times were decided before
 * it, so other chance alone would still inject them. What was injected before is repaired as planned.
 */
export function branching(branch: BranchPoints | null, faults: Generator): Generator {
  if (branch === null) return faults;
  const isLeftOut = (time: Nanos, { f }: Planned) => {
    // The copy of a snapshot may have changed the branch point.
    const at = branch.future;
    return at !== undefined && time >= at && time < at + QUIET && REPAIRS[f as FaultKind] === undefined;
  };
  return {
    next(context) {
      for (;;) {
        const step = faults.next(context);
        if (step === 'done' || 'pending' in step || !isLeftOut(context.time, step.op)) return step;
      }
    },
    observe: faults.observe?.bind(faults),
  };
}
