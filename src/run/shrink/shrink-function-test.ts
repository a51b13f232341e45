import type { Outcome } from '../../core/spec/outcome.ts';
import type { ScriptedFault } from '../../core/spec/script.ts';
import { minimize } from './minimize.ts';
import { derivedSeeds } from './shrink.ts';
import { firstFailing, firstFailureOf, MAX_EVENTS, type ShrinkRunOptions } from './shrink-run.ts';
import {
  type FunctionSpec,
  withEarlierHeal,
  withFaults,
  withOneHostSpared,
  withShorterGap,
  withSmallerParameter,
} from './smaller-function-test.ts';
import { withoutSteering } from './without-steering.ts';

/** A failing run, with its counts of operations, hosts and time. */
export interface SmallRun {
  readonly spec: FunctionSpec;
  readonly counts: Outcome['counts'];
}

export interface ShrinkFunctionOptions extends Pick<ShrinkRunOptions, 'pool' | 'onSmaller'> {
  /** Called after each step, with its name, the smallest run so far and the number of runs. */
  readonly onStep: (step: string, run: SmallRun, runs: number) => void;
}

/** Number of seeds to try for each smaller parameter value, since a parameter changes the test's random choices. */
const SEEDS_FOR_PARAMETERS = 5;

/**
 * Shrinks a failed run of a function test, and returns the result with the number of runs that the search took. It
 * minimizes the faults, the hosts that they affect, the parameters and the duration. The test's code is not changed,
 * because only its author knows which parts can be removed.
 */
export async function shrinkFunctionTest(
  { spec, verdicts, counts }: Outcome,
  faults: readonly ScriptedFault[],
  { pool, onStep, onSmaller }: ShrinkFunctionOptions,
): Promise<SmallRun & { readonly runs: number }> {
  const failure = firstFailureOf({ verdicts });
  let runs = 0;
  let events = 0;
  let best: SmallRun = { spec: { ...withoutSteering(spec), script: { ...spec.script, faults } }, counts };
  /** Makes the first failing candidate the new best. Returns its index, or -1. */
  const attempt = async (candidates: readonly FunctionSpec[]): Promise<number> => {
    const { found, tried, spent } = await firstFailing(candidates, failure, pool, MAX_EVENTS - events);
    runs += tried;
    events += spent;
    if (found === undefined) return -1;
    best = { spec: found.spec, counts: found.outcome.counts };
    onSmaller?.(found.spec, failure.kind);
    return candidates.indexOf(found.spec);
  };
  const fewerFaults = async () => {
    const { spec: from } = best;
    await minimize(from.script.faults, (lists) => attempt(lists.map((subset) => withFaults(from, subset))));
  };
  const fewerHosts = async () => {
    while ((await attempt(withOneHostSpared(best.spec))) >= 0);
  };
  const smallerParameters = async () => {
    for (const name of Object.keys(best.spec.systemParameters))
      while (
        (await attempt(
          withSmallerParameter(best.spec, name).flatMap((smaller) =>
            withSeeds(smaller, SEEDS_FOR_PARAMETERS),
          ),
        )) >= 0
      );
  };
  const lessTime = async () => {
    await attempt(withEarlierHeal(best.spec));
    for (let i = 0; i < best.spec.script.faults.length; i++)
      while ((await attempt(withShorterGap(best.spec, i))) >= 0);
  };

  onStep('as recorded', best, runs);
  // Try steady mode first. It gives each message independent randomness, so removing a fault disturbs the rest of the run less.
  await attempt(withSeeds({ ...best.spec, script: { ...best.spec.script, steady: true } }));
  onStep('steady', best, runs);
  for (const [step, shrink] of [
    ['faults', fewerFaults],
    ['hosts', fewerHosts],
    ['time', lessTime],
    ['parameters', smallerParameters],
    ['time', lessTime],
    ['faults', fewerFaults],
  ] as const) {
    const before = best;
    await shrink();
    if (best !== before) onStep(step, best, runs);
  }
  return { ...best, runs };
}

/** Returns copies of the spec with its own seed and with derived seeds. */
function withSeeds(spec: FunctionSpec, limit = Number.POSITIVE_INFINITY): FunctionSpec[] {
  return derivedSeeds(spec.seed)
    .slice(0, limit)
    .map((seed) => ({ ...spec, seed }));
}
