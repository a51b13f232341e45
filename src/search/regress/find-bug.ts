import type { LoadLength } from '../../core/function-test/run/load-meter.ts';
import { type FailureRate, type PastFailure, runsToConfirm } from '../../core/spec/past-failure.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { earlierRelease } from '../../core/world/semantics.ts';
import { isSimulated } from '../../core/world/world.ts';
import { isInvalid, type JudgedRun, type RunResult, withFurther } from '../../run/pool/run-task.ts';
import { declaredCrashLimit } from '../crash-points/search.ts';
import type { Driver } from '../driver.ts';
import { LookAhead, type SearchTask } from '../look-ahead.ts';
import { confidenceAfter, runsForConfidence } from './confidence.ts';
import { fixedPartOf, lengthened, RecipeLoad } from './load.ts';
import { otherRuns, performExtraRuns } from './other-runs.ts';
import { MIN_SCRIPTS, type Step } from './plan.ts';
import { realTimeRuns } from './real-time.ts';
import { recheck } from './recheck.ts';
import { isConclusive, showsBug } from './same-bug.ts';
import { isCrashState, searchAgain } from './saved-crash.ts';
import { searchFor } from './search-plan.ts';
import { drawsOf, recipeRateOf, recipeTestOf } from './variants.ts';

/** One run of a search, with its relation to the saved run. */
export interface Attempt {
  readonly source: 'exact' | 'moved' | 'exchanged' | 'script' | 'recipe' | 'long';
  readonly result: RunResult;
}

/** How likely the runs of a search were to show the old bug. */
export interface Confidence {
  readonly level: number;
  /** The conclusive runs of the recipe. A harmless edit can make every run of a script miss, so those runs do not count. */
  readonly counted: number;
  readonly inconclusive: number;
  /** If no run reached a whole set of the file's `afterRestart`: the milestones that the closest run lacked. */
  readonly missing?: readonly string[] | undefined;
  /** A long run that did not pass, so that an edit may only have delayed the bug. */
  readonly delayed?: { readonly result: RunResult; readonly hasBug: boolean } | undefined;
  /** The part of the load that the long runs did not lengthen. */
  readonly fixedLoad?: keyof LoadLength | undefined;
  /** How often the recipe showed the bug when it was saved. */
  readonly rate: FailureRate | undefined;
  /** The release that measured `rate`, if its runs differ from today's. `level` then sizes the search, but is no probability. */
  readonly measuredBy: string | undefined;
  /** The value of `--runs` that would give the wanted confidence, if there is one. */
  readonly sufficientRuns: number | undefined;
}

export interface BugSearch {
  /** The runs in the order of the plan, beginning with the saved run. */
  readonly attempts: readonly Attempt[];
  /** The run that ended the search, because it has a violation, crashed or was stopped. */
  readonly decisive?: Attempt | undefined;
  /** Why a saved position could not be tested. */
  readonly doubt?: string | undefined;
  /** Whether two runs with the saved seed differ. */
  readonly isNondeterministic?: boolean;
  /** Absent for a spec without a saved failure, and for crash points and interleavings, whose searches are systematic. */
  readonly confidence?: Confidence | undefined;
}

export interface FindBugOptions {
  readonly driver: Driver;
  /** The directory of the store for failing runs. */
  readonly store: string;
  /** The number of runs besides the saved run. Default: until the wanted confidence is reached, within the budget. */
  readonly runs: number | undefined;
  /** Whether the search continues after this run, which has a different violation. */
  readonly tolerates: (run: JudgedRun) => Promise<boolean>;
  /** Receives the most runs that will follow. */
  readonly onPlan?: (runs: number) => void;
}

/** This many conclusive runs are followed by one long run. */
const RUNS_PER_LONG_RUN = 12;

/** The search gives up after this many inconclusive long runs in a row. */
const MAX_LONG_MISSES = 3;

/** Searches the current program for a saved bug. The result depends neither on the machine's speed nor on the number of threads. */
export function findBug(
  resolved: ResolvedSpec,
  past: PastFailure,
  options: FindBugOptions,
): Promise<BugSearch> {
  return new BugFinder(resolved, past, options).search();
}

class BugFinder {
  private readonly resolved: ResolvedSpec;
  private readonly past: PastFailure;
  private readonly options: FindBugOptions;
  private readonly attempts: Attempt[] = [];
  private readonly load: RecipeLoad;
  private decisive: Attempt | undefined;
  /** See `Confidence.counted`. */
  private counted = 0;
  private delayed: Confidence['delayed'];
  private fixedLoad: Confidence['fixedLoad'];

  constructor(resolved: ResolvedSpec, past: PastFailure, options: FindBugOptions) {
    this.resolved = resolved;
    this.past = past;
    this.options = options;
    this.load = new RecipeLoad(past);
  }

  async search(): Promise<BugSearch> {
    const { resolved, past, options, attempts } = this;
    const { spec } = resolved;
    const end = (fields?: Partial<BugSearch>): BugSearch => ({
      attempts,
      decisive: this.decisive,
      ...fields,
    });
    const isFailure = past.anomalies.length > 0;
    // A saved failure describes one run. Any other spec stands for its whole test.
    const exact = await (isCrashState(spec)
      ? searchAgain(resolved, past.crashPoint, options)
      : this.run(spec, isFailure ? undefined : declaredCrashLimit(resolved)));
    await this.add('exact', exact);
    if (this.decisive || exact.state !== 'judged' || !isFailure || isCrashState(spec)) return end();
    if (spec.trial !== undefined && exact.outcome.valid === 'unknown') return end();
    if (!isSimulated(spec.world)) {
      await this.repeatInRealTime(exact);
      return end(this.decisive ? {} : { confidence: this.confidence() });
    }

    const runs = options.runs ?? runsToConfirm(spec);
    const { result: moved, doubt } = await recheck(resolved, past, { ...options, runs });
    if (moved !== undefined) await this.add('moved', moved);
    if (!this.decisive && runs > 0)
      await (spec.trial === undefined ? this.tryVariants(exact) : this.searchInterleavings(runs));
    if (this.decisive) return end();

    const again = runs === 0 ? exact : await this.run(spec);
    if (again.state !== 'judged') return end({ decisive: { source: 'exact', result: again } });
    return end({
      doubt,
      isNondeterministic: again.outcome.fingerprint !== exact.outcome.fingerprint,
      confidence: spec.trial === undefined ? this.confidence() : undefined,
    });
  }

  private async run(spec: TestSpec, crashLimit?: number): Promise<RunResult> {
    const { driver, store } = this.options;
    const [result] = await driver.run({ spec, seeds: [spec.seed], crashLimit, store, keep: 'failures' });
    return result ?? { state: 'stopped', seed: spec.seed, run: undefined };
  }

  /** Records a run, or the findings of a search of crash points or interleavings. */
  private async add(source: Attempt['source'], found: RunResult): Promise<void> {
    const attempts = withFurther([found]).map((result) => ({ source, result }));
    this.attempts.push(...attempts);
    this.decisive ??= attempts.find(({ result }) => showsBug(result, this.past));
    for (const { result } of attempts) {
      if (this.decisive) return;
      if (await this.isDecisive(result)) this.decisive = { source, result };
    }
  }

  private async isDecisive(result: RunResult): Promise<boolean> {
    if (result.state !== 'judged' || showsBug(result, this.past)) return true;
    return isInvalid(result) && !(await this.options.tolerates(result));
  }

  private async repeatInRealTime({ took }: JudgedRun): Promise<void> {
    const { resolved, past, options } = this;
    const runs = options.runs ?? realTimeRuns(recipeRateOf(resolved.spec, past), took);
    const draws = drawsOf(recipeTestOf(resolved, past), 'draw');
    options.onPlan?.(runs);
    for (let i = 0; i < runs && !this.decisive; i++) {
      const result = await this.run(draws(i));
      await this.add('recipe', result);
      if (isConclusive(result, past)) this.counted++;
    }
  }

  private async searchInterleavings(runs: number): Promise<void> {
    const { driver, store } = this.options;
    const tests = otherRuns(this.resolved.spec, undefined, runs);
    for (const result of await performExtraRuns(tests, driver, { store, keep: 'failures' }))
      await this.add('recipe', result);
  }

  private async tryVariants({ outcome: { counts } }: JudgedRun): Promise<void> {
    const { resolved, past, options, load } = this;
    const { spec } = resolved;
    const { variants, rate, needed, steps: planned } = searchFor(resolved, past, counts, options.runs);
    let steps = planned;
    options.onPlan?.(1 + Math.min(steps.length, needed + MIN_SCRIPTS));

    const { threads } = options.driver;
    const lookAhead = new LookAhead<RunResult>(threads);
    let unusedIndex = steps.length;
    const taskOf = ([source, index]: Step): SearchTask<RunResult> => {
      const drawn = variants[source]!(index);
      // A function test sets its own length.
      const test = source === 'recipe' && resolved.kind === 'system' ? load.apply(drawn) : drawn;
      return { id: `${source} ${index} ${test.timeLimit}`, perform: () => this.run(test) };
    };
    for (let step = steps.shift(); step !== undefined && !this.decisive; step = steps.shift()) {
      const result = await lookAhead.take(taskOf(step), steps.slice(0, threads).map(taskOf));
      await this.add(result.seed === spec.seed ? 'exchanged' : step[0], result);
      if (step[0] !== 'recipe' || result.state !== 'judged' || result.outcome.valid === false) continue;
      const { stretch } = load;
      if (!load.note(result)) {
        if (options.runs !== undefined) continue;
        if (load.isFutile) steps = steps.filter(([source]) => source === 'script');
        else if (load.stretch > stretch) steps.unshift(['recipe', unusedIndex++]);
      } else if (isConclusive(result, past) && ++this.counted === needed)
        steps = steps.filter(([source]) => source === 'script');
    }
    await lookAhead.drain();
    if (!this.decisive && this.counted >= runsForConfidence(rate)) await this.tryLongRuns();
  }

  private async tryLongRuns(): Promise<void> {
    const { resolved, past, load } = this;
    // A script cannot be lengthened, so the workload takes its place.
    const test = past.recipe?.keepsScript
      ? { ...recipeTestOf(resolved, {}), nemeses: [] }
      : recipeTestOf(resolved, past);
    const draws = drawsOf(lengthened(load.apply(test)), 'long');
    const passed: RunResult[] = [];
    for (let [i, misses] = [0, 0]; passed.length < this.counted / RUNS_PER_LONG_RUN; i++) {
      const result = await this.run(draws(i));
      if (isConclusive(result, past)) {
        passed.push(result);
        misses = 0;
        continue;
      }
      const hasFailed = await this.isDecisive(result);
      // A function test may rely on its own durations, so its failure only withdraws the confidence.
      const isExcused = hasFailed && resolved.kind !== 'system' && result.state !== 'stopped';
      if (!isExcused) this.attempts.push({ source: 'long', result });
      if (!hasFailed && ++misses < MAX_LONG_MISSES) continue;
      if (hasFailed && !isExcused) this.decisive = { source: 'long', result };
      else this.delayed = { result, hasBug: showsBug(result, past) };
      return;
    }
    const normal = this.attempts.flatMap(({ source, result }) => (source === 'recipe' ? result : []));
    this.fixedLoad = fixedPartOf(normal, passed);
  }

  private confidence(): Confidence {
    const rate = recipeRateOf(this.resolved.spec, this.past);
    const draws = this.attempts.filter(({ source }) => source === 'recipe');
    const { counted, delayed } = this;
    const needed = Math.ceil(runsForConfidence(rate) * (draws.length === 0 ? 1 : draws.length / counted));
    return {
      level: delayed ? 0 : confidenceAfter(counted, rate),
      delayed,
      fixedLoad: this.fixedLoad,
      counted,
      inconclusive: draws.length - counted,
      missing: this.load.missing,
      rate,
      measuredBy: earlierRelease(this.past.semantics),
      sufficientRuns: Number.isFinite(needed) ? needed + MIN_SCRIPTS : undefined,
    };
  }
}
