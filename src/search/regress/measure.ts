import { tracesPrograms } from '../../core/spec/auto-world.ts';
import type { Measurement, PastFailure } from '../../core/spec/past-failure.ts';
import { recipeFor, withRecipe } from '../../core/spec/recipe.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { processTreeCpuTime } from '../../core/watchdog/cpu-time.ts';
import { MILLISECOND, type Nanos } from '../../core/world/nanos.ts';
import type { SavedBug } from '../../findings/saved-bug.ts';
import type { RunBudget } from '../../run/pool/run-budget.ts';
import type { RunPool } from '../../run/pool/run-pool.ts';
import type { JudgedRun } from '../../run/pool/run-task.ts';
import { runsForConfidence } from './confidence.ts';
import { type Milestones, neededMilestones } from './milestones.ts';
import { isSequential, narrowingsOf } from './narrow.ts';
import { SEARCH_BUDGET } from './plan.ts';
import { isConclusive, showsBug } from './same-bug.ts';
import { drawsOf, recipeTestOf, scriptTestOf, type Variants } from './variants.ts';

/** The runs that rate the script and each candidate recipe, and the failures that the final measurement aims at. */
const SAMPLES = {
  traced: { script: 3, candidate: 5, failures: 10 },
  simulated: { script: 8, candidate: 16, failures: 20 },
};

/** A candidate must be this much better, because small samples are noisy. */
const MIN_GAIN = 1.3;

/** How often each narrowing may be applied. */
const ROUNDS = 2;

export interface MeasureOptions {
  readonly pool: RunPool;
  readonly budget: RunBudget;
  /** If set, the recipe is not narrowed, and is measured in this many runs. */
  readonly runs: number | undefined;
  readonly onProgress: (text: string) => void;
}

/** `inconclusive` counts the runs that neither showed the bug nor would count towards a pass. */
type Sample = Measurement &
  Pick<PastFailure, 'served'> & { readonly inconclusive: number; readonly failures: readonly Milestones[] };

/**
 * Chooses the recipe that shows a bug most often per CPU second, and then measures it on other seeds. Returns undefined if the pool
 * was stopped before that.
 */
export async function measureBug(
  resolved: ResolvedSpec,
  past: PastFailure,
  options: MeasureOptions,
): Promise<Pick<PastFailure, 'recipe' | 'rate' | 'cost' | 'served' | 'afterRestart' | 'script'> | undefined> {
  const { spec } = resolved;
  const sizes = tracesPrograms(spec) ? SAMPLES.traced : SAMPLES.simulated;
  // A run may show several bugs. Like shrinking, the measurement follows the first.
  const bug = { anomalies: past.anomalies.slice(0, 1), errors: past.errors?.slice(0, 1) };
  const reserve = options.budget.left / 2;
  let test = recipeTestOf(resolved, past);
  let { runs } = options;
  let script: Measurement | undefined;
  if (runs === undefined) {
    const hasTime = (): boolean => options.budget.left > reserve && !options.pool.signal.aborted;
    const rate = (step: string, candidate: TestSpec, size: number): Promise<Sample> =>
      sample(step, drawsOf(candidate, 'select'), size, bug, options, hasTime);
    const scripted = scriptTestOf(spec, past);
    const ofScript = scripted && (await rate('trying the script', scripted, sizes.script));
    if (ofScript?.runs) script = { failed: ofScript.failed, runs: ofScript.runs, cost: ofScript.cost };
    const timePerRun = (2 * reserve - options.budget.left) / Math.max(1, ofScript?.runs ?? 0);
    // Without the time to compare two recipes, all runs go to the measurement.
    const canCompare = options.budget.left - reserve >= 2 * sizes.candidate * timePerRun;
    const best = canCompare
      ? await bestRecipe(resolved, test, (candidate, n) =>
          rate(`trying recipe ${n}`, candidate, sizes.candidate),
        )
      : { test, failed: 0, runs: sizes.candidate };
    test = best.test;
    // The size of the sample must not depend on its own results.
    runs = Math.ceil((sizes.failures * (best.runs + 1)) / (best.failed + 1));
  }
  const hasTime = (begun: number): boolean => begun < 2 || options.budget.left > 0;
  const measured = await sample('measuring', drawsOf(test, 'measure'), runs, bug, options, hasTime);
  if (measured.runs === 0) return undefined;
  const rate = { failed: measured.failed, runs: measured.runs };
  return {
    recipe: recipeFor(spec, test),
    rate,
    cost: measured.cost,
    served: test.script ? undefined : measured.served,
    afterRestart: neededMilestones(measured.failures, resolved.kind === 'system'),
    script,
  };
}

/** Climbs from the original recipe, one change at a time, until a recipe fits well into the budget of a search. */
async function bestRecipe(
  resolved: ResolvedSpec,
  original: TestSpec,
  rate: (test: TestSpec, ordinal: number) => Promise<Sample>,
): Promise<Sample & { readonly test: TestSpec }> {
  const tried = new Set([JSON.stringify(original)]);
  let best = { test: original, ...(await rate(original, 1)) };
  const narrowings = narrowingsOf(resolved, original);
  if (isSequential(resolved.spec)) narrowings.unshift(() => withRecipe(resolved.spec, { keepsScript: true }));
  for (const narrow of Array.from({ length: ROUNDS }, () => narrowings).flat()) {
    if (best.test.script || runsForConfidence(best) * best.cost <= (usableShare(best) * SEARCH_BUDGET) / 3)
      break;
    const test = narrow(best.test);
    if (tried.has(JSON.stringify(test))) continue;
    tried.add(JSON.stringify(test));
    const candidate = { test, ...(await rate(test, tried.size)) };
    if (candidate.runs === 0 || candidate.runs < best.runs) break;
    // A script that fails only sometimes depends on timing after all.
    if (test.script && candidate.failed < candidate.runs) continue;
    if (scoreOf(candidate) > MIN_GAIN * scoreOf(best)) best = candidate;
  }
  return best;
}

function usableShare({ runs, failed, inconclusive }: Sample): number {
  return 1 - inconclusive / (runs - failed + 1);
}

function scoreOf(one: Sample): number {
  return (usableShare(one) * one.failed) / one.runs / one.cost;
}

/** Performs up to `size` runs. A run without a verdict or with a different violation counts as a miss. */
async function sample(
  step: string,
  variants: Variants,
  size: number,
  bug: SavedBug,
  { pool, onProgress }: MeasureOptions,
  hasTime: (begun: number) => boolean,
): Promise<Sample> {
  const counts = { runs: 0, failed: 0, inconclusive: 0 };
  const cpuBefore = processTreeCpuTime();
  const timings: Timing[] = [];
  let begun = 0;
  let served: number | undefined;
  const failures: Milestones[] = [];
  const work = async (): Promise<void> => {
    while (begun < size && hasTime(begun)) {
      onProgress(`${step}: ${counts.runs} of ${size} runs, ${counts.failed} with the bug`);
      const result = await pool.runOne(variants(begun++), { skipsSnapshots: true });
      if (result.state === 'stopped') return;
      counts.runs++;
      if (result.state === 'judged') timings.push(timingOf(result));
      if (result.state === 'judged' && showsBug(result, bug)) {
        counts.failed++;
        failures.push(result.afterRestart ?? []);
        served = result.served && Math.min(result.served, served ?? result.served);
      } else if (!isConclusive(result, bug)) counts.inconclusive++;
    }
  };
  await Promise.all(Array.from({ length: pool.threads }, work));
  return { ...counts, served, failures, cost: costOf(timings, processTreeCpuTime() - cpuBefore) };
}

/** The real time of a run, and an estimate of its real time if it had passed, in ms. */
interface Timing {
  readonly took: number;
  readonly ifPassed: number;
  readonly hasPassed: boolean;
}

/** A run that waits in vain for recovery lasts much longer than planned, but is mostly idle then. */
function timingOf({ took, outcome: { spec, valid, counts } }: JudgedRun): Timing {
  const planned = spec.timeLimit + spec.recovery + spec.settle;
  const share =
    valid === true || !counts.nanos ? 1 : Math.min(1, Math.max(1 / 4, (2 * planned) / counts.nanos));
  return { took, ifPassed: share * took, hasPassed: valid === true };
}

/** The CPU time of a passing run, since a search ends at its first failure. `cpu` is the total in ms, or 0 if it is unknown. */
function costOf(timings: readonly Timing[], cpu: number): Nanos {
  const passes = timings.filter(({ hasPassed }) => hasPassed);
  const typical = passes.length > 0 ? passes : timings;
  const mean = typical.reduce((sum, { ifPassed }) => sum + ifPassed / typical.length, 0);
  // Real time overstates the cost on a busy machine, and CPU time includes the start of the workers.
  const busy = cpu > 0 ? Math.min(1, cpu / timings.reduce((sum, { took }) => sum + took, 0)) : 1;
  return Math.max(1, Math.round(Number((busy * mean).toPrecision(2)))) * MILLISECOND;
}
