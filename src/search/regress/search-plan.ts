import { tracesPrograms } from '../../core/spec/auto-world.ts';
import { type FailureRate, type PastFailure, runsToConfirm } from '../../core/spec/past-failure.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { MICROSECOND, SECOND } from '../../core/world/nanos.ts';
import { runsForConfidence } from './confidence.ts';
import { planOf, type Step } from './plan.ts';
import {
  drawsOf,
  recipeRateOf,
  recipeTestOf,
  scriptTestOf,
  scriptVariantsOf,
  type Variants,
} from './variants.ts';

/** The fewest conclusive runs, since a partial fix may leave the bug with a lower rate. */
const MIN_DRAWS = { traced: 5, simulated: 20 };

/** The runs that must pass before a saved bug counts as gone. */
export interface SearchPlan {
  readonly steps: Step[];
  readonly variants: { readonly recipe: Variants; readonly script: Variants | undefined };
  readonly rate: FailureRate | undefined;
  /** After this many conclusive runs of the recipe, its further steps are skipped. */
  readonly needed: number;
}

/** Plans the search for a bug whose saved run has passed with these counts. `runs` replaces the budget. */
export function searchFor(
  resolved: ResolvedSpec,
  past: PastFailure,
  {
    events = 0,
    leaderChanges,
  }: { readonly events?: number | undefined; readonly leaderChanges?: number | undefined },
  runs?: number,
): SearchPlan {
  const { spec } = resolved;
  const scripted = scriptTestOf(spec, past);
  const rate = recipeRateOf(spec, past);
  // Without a measurement, this is the rough CPU time of a traced run.
  const cost = past.cost ?? SECOND + events * 150 * MICROSECOND;
  const hasCost = past.cost !== undefined || (resolved.kind === 'system' && tracesPrograms(spec));
  return {
    steps: planOf(
      { rate, cost },
      scripted && { rate: past.script ?? past.rate, cost: past.script?.cost ?? cost },
      runs ?? (hasCost ? undefined : runsToConfirm(spec)),
    ),
    variants: {
      recipe: drawsOf(recipeTestOf(resolved, past), 'draw'),
      script: scripted && scriptVariantsOf(resolved, scripted, leaderChanges),
    },
    rate,
    needed:
      runs ?? Math.max(MIN_DRAWS[tracesPrograms(spec) ? 'traced' : 'simulated'], runsForConfidence(rate)),
  };
}
