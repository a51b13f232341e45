import type { FaultKind } from '../faults/fault.ts';
import { REPAIRS } from '../faults/repair.ts';
import type { Generator, Planned } from '../generator/generator.ts';
import { type Nanos, SECOND } from '../world/nanos.ts';
import type { BranchPoints } from '../world/random.ts';

/** Length of the fault-free period after a branch point. */
const QUIET: Nanos = 2 * SECOND;

/**
 * Drops the faults, random or scripted, that are due shortly after the run's branch point. Their times were chosen
 * before that point, so reseeding alone would still inject them. Repairs of earlier faults go ahead as planned.
 */
export function branching(branch: BranchPoints | null, faults: Generator): Generator {
  if (branch === null) return faults;
  const isDropped = (time: Nanos, { f }: Planned) => {
    // Read on every call: a run restored from a snapshot may have a different branch point.
    const at = branch.divergenceTime;
    return at !== undefined && time >= at && time < at + QUIET && REPAIRS[f as FaultKind] === undefined;
  };
  return {
    next(context) {
      for (;;) {
        const step = faults.next(context);
        if (step === 'done' || 'pending' in step || !isDropped(context.time, step.op)) return step;
      }
    },
    observe: faults.observe?.bind(faults),
  };
}
