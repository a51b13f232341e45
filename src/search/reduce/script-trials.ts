import type { History } from '../../../histories/history.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { lacksFinalReads } from '../../core/spec/outcome.ts';
import { nodesOf, type ResolvedSpec, resolveSpec } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { type Cause, isConsequence, ownKeyOf } from '../../findings/cause.ts';
import { compare } from '../../findings/compare.ts';
import { PAUSE } from '../../findings/fault-names.ts';
import { broadKey, coveringKeys, symptomsOf } from '../../findings/symptom.ts';
import { scriptOf } from '../../run/perform/script-of.ts';
import { registry } from '../../run/registry.ts';
import { registryWith } from '../../run/user-files/registry-with.ts';
import type { WholeRun } from '../executor/chunk.ts';
import { endedAt, STEADY_MARGIN, startOf } from '../shrink/less-time.ts';
import { derivedSeeds } from '../shrink/reducer.ts';
import { historyOf } from '../shrink/trial-runs.ts';
import { withoutSteering } from '../shrink/without-steering.ts';
import type { Scripted } from './milder-faults.ts';
import { acceptTrial, type Failing } from './trial-causes.ts';

/** How many further seeds a script gets before it counts as passing. Traced runs take seconds, so they get fewer. */
const SEEDS = { simulated: 8, traced: 4 };

/** A symptom is frequent if this many of those seeds show it. */
const FREQUENT = { simulated: 4, traced: 3 };

/** The number of attempts for a variation that is unlikely to fail, or that is one of many. */
export const FEW_ATTEMPTS = 2;

/** The run if it is invalid. A trial that was not run, ended with an error or is `unknown` has no verdict. */
export type TrialEnd = WholeRun | 'passed' | 'no verdict';

/** Performs the trials of a reduction. */
export interface TrialRunner {
  /** How many trials may run at once. */
  readonly width: number;
  perform(spec: TestSpec): Promise<TrialEnd>;
  /** Whether the time has run out, so that `perform` runs nothing any more. */
  isOver(): boolean;
  /** Receives the causes of a trial that has shown another symptom than the original run. */
  onOtherCauses(run: WholeRun, causes: readonly Cause[]): void;
}

/** A trial that has shown the symptom. */
export interface Match {
  readonly script: Scripted;
  readonly attempt: number;
  readonly cause: Cause;
  readonly whole: WholeRun;
  /** The number of anomalies with the symptom, such as lost writes. */
  readonly anomalies: number;
}

/**
 * Replays variations of a failing run's script. Attempt 0 keeps the run's random choices, so it is the same run up to the first change. The
 * other attempts use further seeds in steady mode, where a change leaves unrelated messages alone.
 */
export class ScriptTrials {
  /** The failing run as a script that ends soon after the violation. */
  readonly script: Scripted;
  readonly attempts: readonly number[];
  /** The number of trials whose results were used. It does not depend on the width. */
  count = 0;
  private readonly failing: Failing;
  private readonly runner: TrialRunner;
  private readonly started = new Map<string, Promise<TrialEnd>>();
  private readonly results = new Map<string, Match | undefined>();
  private latestAttempt = 0;

  constructor(failing: Failing, runner: TrialRunner) {
    this.failing = failing;
    this.runner = runner;
    this.script = asScript(failing);
    this.attempts = Array.from({ length: 1 + SEEDS[this.speed] }, (_, i) => i);
  }

  private get speed(): keyof typeof SEEDS {
    return isSlow(this.failing.whole) ? 'traced' : 'simulated';
  }

  /** Whether the time has run out, so that trials only seem to pass. */
  get isOver(): boolean {
    return this.runner.isOver();
  }

  /** The nodes of the run. The hosts of a function test do not count. */
  async nodes(): Promise<NodeId[]> {
    const { spec } = this.failing.whole.outcome;
    return spec.written ? [] : nodesOf(resolveSpec(spec, await registryWith(spec)));
  }

  async shows(script: Scripted, attempt: number): Promise<Match | undefined> {
    const { key, run } = this.start(script, attempt);
    if (!this.results.has(key)) {
      this.count++;
      const whole = await run;
      const cause = typeof whole === 'string' ? undefined : this.matchIn(whole, script);
      this.results.set(
        key,
        cause && {
          script,
          attempt,
          cause,
          whole: whole as WholeRun,
          anomalies: anomalyCount(whole as WholeRun, cause),
        },
      );
    }
    return this.results.get(key);
  }

  /** The attempt that showed the symptom last is the most likely to show it again. */
  get likeliestFirst(): number[] {
    return [...new Set([this.latestAttempt, ...this.attempts])];
  }

  /** The first of `most` attempts that shows the symptom. */
  async firstShowing(script: Scripted, most = this.attempts.length): Promise<Match | undefined> {
    const order = this.likeliestFirst.slice(0, most);
    for (const [i, attempt] of order.entries()) {
      this.startAhead(script, order.slice(i));
      const match = await this.shows(script, attempt);
      if (match === undefined) continue;
      this.latestAttempt = attempt;
      return match;
    }
    return undefined;
  }

  /**
   * Whether the symptom vanishes in a script: `passes` attempts lack it. Further attempts replace those without a verdict. Undefined if
   * none has a verdict.
   */
  async vanishes(script: Scripted, passes: number): Promise<boolean | undefined> {
    let passed = 0;
    for (const attempt of this.attempts.slice(0, passes + FEW_ATTEMPTS)) {
      if (await this.shows(script, attempt)) {
        this.latestAttempt = attempt;
        return false;
      }
      const end = await this.start(script, attempt).run;
      // Another failure may have ended the run before it could show the symptom.
      const hasVerdict = typeof end === 'string' ? end === 'passed' : !lacksFinalReads(end.outcome);
      if (hasVerdict && ++passed === passes) break;
    }
    return passed > 0 || undefined;
  }

  /** Whether a script shows the symptom so often that a variation without it is evidence. */
  async isFrequent(script: Scripted): Promise<boolean> {
    const order = this.attempts.slice(1);
    let missing = FREQUENT[this.speed];
    for (let i = 0; missing > 0 && missing <= order.length - i; i++) {
      this.startAhead(script, order.slice(i));
      if (await this.shows(script, order[i]!)) missing--;
    }
    return missing === 0;
  }

  /** Starts as many of these attempts as may run at once. */
  startAhead(script: Scripted, attempts: readonly number[]): void {
    for (const attempt of attempts.slice(0, this.runner.width)) this.start(script, attempt);
  }

  /** Waits for the trials that were started ahead. Rejects if one of them does. */
  async settle(): Promise<void> {
    await Promise.all(this.started.values());
  }

  private start(script: Scripted, attempt: number) {
    const key = JSON.stringify([attempt, script.script.faults, script.systemParameters, script.upgradeFrom]);
    if (!this.started.has(key)) {
      const seed = derivedSeeds(script.seed)[attempt - 1]!;
      const run = this.runner.perform(
        attempt === 0 ? script : { ...script, seed, script: { ...script.script, steady: true } },
      );
      // `shows` or `settle` reports the error.
      run.catch(() => {});
      this.started.set(key, run);
    }
    return { key, run: this.started.get(key)! };
  }

  private matchIn(run: WholeRun, script: Scripted): Cause | undefined {
    const { test, cause, whole } = this.failing;
    const { causes, match } = acceptTrial(
      this.failing,
      run,
      (other) =>
        compare({ symptom: other.symptom }, { symptom: cause.symptom }) !== 'other' ||
        ownKeyOf(other) === ownKeyOf(cause),
    );
    // Sparing a file may leave an actor's disk in a state that no power loss could.
    if (script.script.faults.some((fault) => 'spares' in fault)) return match;
    const seen = [cause.symptom, ...symptomsOf(whole.outcome).map(({ key }) => key)].map(broadKey);
    const isOther = (other: Cause) =>
      !isConsequence(other) &&
      !coveringKeys(other.symptom).some((key) => seen.includes(key)) &&
      (other.kind === 'crashed' || !mayInventViolations(test)) &&
      // A function test declares no fault model, so its assertions need not hold under a pause that has replaced a kill.
      (!whole.outcome.spec.written ||
        other.kind === 'crashed' ||
        !other.faults.includes(PAUSE) ||
        cause.faults.includes(PAUSE));
    const others = causes.filter(isOther);
    if (others.length > 0) this.runner.onOtherCauses(run, others);
    return match;
  }
}

/** Whether the run traced programs, so that each trial takes seconds. */
export function isSlow({ outcome: { spec, platform } }: WholeRun): boolean {
  return spec.world === 'virtual' || platform !== undefined;
}

/** A user's workload may put earlier results into its operations. In a changed script these are wrong, and a correct system gets the blame. */
function mayInventViolations(test: ResolvedSpec): boolean {
  if (test.kind !== 'system' || test.workload.rebinding !== undefined) return false;
  return !Object.values(registry.workloads).includes(test.workload);
}

/** A verdict lists only the first anomalies of each kind, but counts all. */
function anomalyCount({ outcome }: WholeRun, cause: Cause): number {
  const { anomalies } = symptomsOf(outcome).find(({ key }) => key === ownKeyOf(cause))!;
  const kinds = [...new Set(anomalies.map(({ kind }) => kind))];
  const counts = outcome.verdicts.flatMap(({ counts: all }) => kinds.map((kind) => all?.[kind] ?? 0));
  return Math.max(anomalies.length, ...counts);
}

function asScript({ whole, cause }: Failing): Scripted {
  const { outcome } = whole;
  const spec = withoutSteering(outcome.spec);
  if (spec.written) return { ...spec, script: { ...spec.script, faults: outcome.faults ?? [] } };
  const history = historyOf(whole);
  const complete = { ...spec, script: scriptOf(history, spec) };
  const symptom = symptomsOf(outcome).find(({ key }) => key === ownKeyOf(cause));
  const end = endOf(symptom?.anomalies[0].ops ?? [], history) + STEADY_MARGIN;
  const { operations, faults } = complete.script;
  const script = {
    ...complete.script,
    operations: operations.filter(({ at }) => at <= end),
    faults: faults.filter(({ at }) => at <= end),
  };
  const { timeLimit } = endedAt(complete, end, spec.world === 'virtual' ? startOf(complete) : 0);
  return { ...complete, timeLimit, script };
}

function endOf(events: readonly number[], history: History): number {
  if (events.length === 0) return Number.POSITIVE_INFINITY;
  return events.reduce((end, i) => Math.max(end, history.time[Math.max(i, history.pair[i]!)]!), 0);
}
