import type { Outcome } from '../../core/spec/outcome.ts';
import type { ScriptedFault } from '../../core/spec/script.ts';
import { firstFailureOf } from '../../findings/failure.ts';
import { derivedSeeds, Reducer } from './reducer.ts';
import {
  type FunctionSpec,
  withEarlierHeal,
  withFaults,
  withOneHostSpared,
  withShorterGap,
  withSmallerParameter,
} from './smaller-function-test.ts';
import { type CandidateOptions, CandidateRuns } from './trial-runs.ts';
import { withoutSteering } from './without-steering.ts';

/** A failing run, with its counts of operations, hosts and time. */
export interface SmallRun {
  readonly spec: FunctionSpec;
  readonly counts: Outcome['counts'];
}

export interface ShrinkFunctionOptions extends CandidateOptions {
  /** Called after each step, with its name, the smallest run so far and the number of runs. */
  readonly onStep?: (step: string, run: SmallRun, runs: number) => void;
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
  options: ShrinkFunctionOptions,
): Promise<SmallRun & { readonly runs: number }> {
  const trials = new CandidateRuns<FunctionSpec>(firstFailureOf({ verdicts }), options);
  const recorded = { ...withoutSteering(spec), script: { ...spec.script, faults } };
  const reducer = new Reducer<FunctionSpec>(recorded, (candidates) => trials.firstThatFails(candidates));
  const smallest = () => ({ spec: reducer.spec, counts: trials.latest?.outcome.counts ?? counts });
  const onStep = (step: string) => options.onStep?.(step, smallest(), trials.runs);
  const fewerFaults = () => {
    const { spec: from } = reducer;
    return reducer.minimize(from.script.faults, (subset) => withFaults(from, subset));
  };
  const fewerHosts = () => reducer.repeat(withOneHostSpared);
  const smallerParameters = async () => {
    for (const name of Object.keys(reducer.spec.systemParameters))
      await reducer.repeat((from) =>
        withSmallerParameter(from, name).flatMap((smaller) => withSeeds(smaller, SEEDS_FOR_PARAMETERS)),
      );
  };
  const lessTime = async () => {
    await reducer.attempt(withEarlierHeal(reducer.spec));
    for (const i of reducer.spec.script.faults.keys())
      await reducer.repeat((from) => withShorterGap(from, i));
  };

  onStep('as recorded');
  // Try steady mode first. It gives each message independent randomness, so removing a fault disturbs the rest of the run less.
  await reducer.attempt(withSeeds({ ...recorded, script: { ...recorded.script, steady: true } }));
  onStep('steady');
  for (const [step, shrink] of [
    ['faults', fewerFaults],
    ['hosts', fewerHosts],
    ['time', lessTime],
    ['parameters', smallerParameters],
    ['time', lessTime],
    ['faults', fewerFaults],
  ] as const) {
    const before = reducer.spec;
    await shrink();
    if (reducer.spec !== before) onStep(step);
  }
  return { ...smallest(), runs: trials.runs };
}

/** Returns copies of the spec with its own seed and with derived seeds. */
function withSeeds(spec: FunctionSpec, limit = Number.POSITIVE_INFINITY): FunctionSpec[] {
  return derivedSeeds(spec.seed)
    .slice(0, limit)
    .map((seed) => ({ ...spec, seed }));
}
