import type { Outcome } from '../../core/spec/outcome.ts';
import { isFunctionTest, type TestSpec } from '../../core/spec/test-spec.ts';
import type { CrashPoint, CrashReport } from '../../core/world/crash-points.ts';
import type { DeclaredTest } from '../../core/world/function-tests.ts';
import { FILE_SYSTEMS } from '../../worlds/node/machine/drawn-disk.ts';
import { LookAhead, type SearchTask } from '../look-ahead.ts';
import { doubtAbout, type Focus, inFocus, withinLimits } from './focus.ts';
import {
  type CrashState,
  countStates,
  mergedPoints,
  mostPromising,
  type PlannedPoint,
  type Surveyed,
  siteKeyOf,
  specOf,
  withoutSurvey,
} from './plan.ts';

/** The default limit on the number of crash states that a search tries. */
export const DEFAULT_STATE_LIMIT = 1_000;

/** The number of crash states that a test's option `crashPoints` requests. The option does not apply to a spec of another mode. */
export function declaredCrashLimit({
  spec,
  declared,
}: {
  readonly spec: TestSpec;
  readonly declared?: DeclaredTest;
}): number | undefined {
  if (spec.crash || spec.interleave || spec.trial) return undefined;
  return declared?.crashPoints === true ? DEFAULT_STATE_LIMIT : declared?.crashPoints;
}

/** A run of the search. */
export interface CrashTrial {
  readonly outcome: Outcome;
  readonly crash?: CrashReport | undefined;
}

export interface SearchOptions<T extends CrashTrial> {
  /** Performs and judges a run. Resolves to undefined if the run has no verdict, which ends the search. */
  perform(spec: TestSpec): Promise<T | undefined>;
  isStopped?(): boolean;
  readonly limit: number;
  readonly focus?: Focus | undefined;
  /** Whether the file system is normally chosen by the seed. If so, the search tries each file system, unless the spec names one. */
  readonly drawsFileSystem: boolean;
  /** The number of concurrent runs. It does not change the result. */
  readonly parallel?: number | undefined;
  /** Called with the numbers of tried and of chosen states. */
  onProgress?(tried: number, chosen: number): void;
}

/**
 * The result of a crash state.
 * - `recovered`: the test passed.
 * - `interrupted`: the test ended before its checks.
 * - `premature`: the checks failed, but they have not passed at any earlier crash point either, so they may expect work that
 * the crash prevented.
 * - `undecided`: the verdict was unknown.
 */
export type StateResult = 'recovered' | 'interrupted' | 'premature' | 'undecided';

export interface SearchResult<T extends CrashTrial> {
  readonly points: readonly CrashPoint[];
  /** The number of distinct crash states. `results` counts the tried states by result. */
  readonly states: number;
  readonly results: Readonly<Record<StateResult, number>>;
  readonly limit: number;
  /** The number of fault sites, and of those at which the limit allowed a crash. */
  readonly sites: { readonly reached: number; readonly crashed: number };
  /** Whether the survey was truncated because the test has too many steps. */
  readonly isCut: boolean;
  readonly isStopped?: boolean | undefined;
  /** The run to store and show: the first that is invalid or has no verdict, or else the first undecided run. */
  readonly failure?:
    | { readonly spec: TestSpec; readonly trial?: T | undefined; readonly point?: CrashPoint }
    | undefined;
  /** Why the points in focus count as unchecked. */
  readonly doubt?: string | undefined;
  /** The last run that passed. */
  readonly passed?: T | undefined;
  /** The goals and invariants that any run reached. */
  readonly reached: Readonly<Record<string, boolean>>;
}

/** Runs a test once for each distinct disk state at each of its crash points, until one does not recover. */
export function searchCrashPoints<T extends CrashTrial>(
  spec: TestSpec,
  options: SearchOptions<T>,
): Promise<SearchResult<T>> {
  return new Search(options).run(spec);
}

/**
 * The effect of an early crash on the test's calls to the crashed host: none, a call threw, or a call was skipped. A passing
 * run is a baseline for later crash points only if their calls were treated compatibly (see `hasRecoveredBefore`).
 */
type Calls = 'unaffected' | 'thrown' | 'skipped';

interface Task {
  readonly planned: PlannedPoint;
  readonly state: CrashState;
}

class Search<T extends CrashTrial> {
  private readonly options: SearchOptions<T>;
  private readonly results = new Map<string, StateResult>();
  private readonly lookAhead: LookAhead<T | undefined>;
  /** For each round and kind of `Calls`, the position of the earliest crash point that recovered in all its states. */
  private readonly recovered = new Map<`${string}/${Calls}`, number>();
  /** The position of each chosen point, in time order. */
  private readonly positions = new Map<PlannedPoint, number>();
  private readonly callsOf = new Map<string, Calls>();
  /** The calls of `run` and `start` whose error the test does not catch. */
  private readonly uncaught = new Set<string>();
  private readonly reached: Record<string, boolean> = {};
  private failure: SearchResult<T>['failure'];
  private undecided: SearchResult<T>['failure'];
  /** A survey in which the unmodified test did not pass. */
  private failedSurvey: SearchResult<T>['failure'];
  private passed: T | undefined;
  private isTruncated = false;
  private isStopped = false;
  private chosenStates = 0;

  constructor(options: SearchOptions<T>) {
    this.options = options;
    this.lookAhead = new LookAhead(options.parallel);
  }

  async run(spec: TestSpec): Promise<SearchResult<T>> {
    const { limit, focus } = this.options;
    const all = mergedPoints(await this.surveys(spec));
    // If the unmodified test already fails, try only its own `losePower()` calls, to identify the failing disk state.
    const candidates =
      this.failedSurvey === undefined ? all : all.filter(({ point }) => 'powerLoss' in point.address);
    const focused = focus === undefined ? [] : inFocus(candidates, focus);
    const chosen = this.failure === undefined ? withinLimits(candidates, focused, limit) : [];
    this.chosenStates = countStates(chosen);
    for (const [i, planned] of chosen.entries()) this.positions.set(planned, i);
    await this.tryAll([...mostPromising(chosen), ...chosen]);
    await this.lookAhead.drain();
    const results = { recovered: 0, interrupted: 0, premature: 0, undecided: 0 };
    for (const result of this.results.values()) results[result]++;
    const { isTruncated: isCut, passed, reached } = this;
    const failure = this.failure ?? this.failedSurvey ?? this.undecided;
    const points = all.map(({ point }) => point);
    const countSites = (some: readonly PlannedPoint[]) =>
      new Set(some.map(({ point }) => siteKeyOf(point))).size;
    const sites = { reached: countSites(all), crashed: countSites(chosen) };
    const doubt = focus && doubtAbout(focused, this.results, focus);
    return {
      points,
      sites,
      states: countStates(all),
      results,
      limit,
      isCut,
      isStopped: this.isStopped,
      failure,
      doubt,
      passed,
      reached,
    };
  }

  private async surveys(test: TestSpec): Promise<Surveyed[]> {
    const { drawsFileSystem, perform } = this.options;
    const isDrawn = drawsFileSystem && test.fileSystem === undefined;
    const withoutFaults = (spec: TestSpec) => ({ ...spec, script: { ...spec.script, faults: [] } });
    let base = isFunctionTest(test) ? test : withoutFaults(test);
    const surveys: Surveyed[] = [];
    for (const fileSystem of isDrawn ? FILE_SYSTEMS : [undefined]) {
      const survey = { ...(fileSystem && { fileSystem }), crash: { survey: true } };
      let trial = await perform({ ...base, ...survey });
      // Repeat the survey without faults, because the crash replaces all faults that `faults(...)` would draw.
      const { hasNemesis, hasKills, points } = trial?.crash ?? {};
      if ((hasNemesis || (hasKills && points?.length === 0)) && base.script?.faults.length !== 0) {
        base = withoutFaults(base);
        trial = await perform({ ...base, ...survey });
      }
      const spec = { ...base, ...survey };
      if (trial?.crash === undefined) {
        this.failure = { spec: withoutSurvey(spec) };
        return [];
      }
      if (trial.outcome.valid === true) this.passed = trial;
      else if (this.failedSurvey?.trial?.outcome.valid !== false)
        this.failedSurvey = { spec: withoutSurvey(spec), trial };
      this.isTruncated ||= trial.crash.isCut;
      surveys.push({ spec, points: trial.crash.points });
    }
    return surveys;
  }

  private async tryAll(points: readonly PlannedPoint[]): Promise<void> {
    const tasks = points.flatMap((planned) => planned.states.map((state) => ({ planned, state })));
    let next = 0;
    for (const planned of points) {
      const { point, round, states } = planned;
      let isInterrupted = false;
      for (const state of states) {
        next++;
        if (this.results.get(state.key) === 'recovered') continue;
        // After one interrupted state, skip the point's other states: the test would end at the same place whatever the disk holds.
        const result: StateResult | undefined = isInterrupted
          ? 'interrupted'
          : await this.tryOne(
              { planned, state },
              tasks.slice(next, next + 20 * (this.options.parallel ?? 1)),
            );
        if (result === undefined) return;
        isInterrupted = result === 'interrupted' && point.round > 0;
        this.results.set(state.key, result);
        this.options.onProgress?.(this.results.size, this.chosenStates);
      }
      if (states.every(({ key }) => this.results.get(key) === 'recovered')) {
        const kind = `${round}/${this.callsOf.get(states[0]!.key)!}` as const;
        const position = this.positions.get(planned)!;
        this.recovered.set(kind, Math.min(position, this.recovered.get(kind) ?? position));
      }
    }
  }

  /** Returns undefined if the search ends at this state. */
  private async tryOne(task: Task, following: readonly Task[]): Promise<StateResult | undefined> {
    const { point, round } = task.planned;
    const skips = this.skips(task);
    const spec = specOf(point, task.state, skips);
    // Each disk state is tried only until it has recovered once.
    const keys = new Set([task.state.key]);
    const ahead = following.filter(
      ({ state: { key } }) => this.results.get(key) !== 'recovered' && !keys.has(key) && keys.add(key),
    );
    const trial = await this.lookAhead.take(
      this.runOf(task),
      ahead.map((other) => this.runOf(other)),
    );
    this.isStopped = trial === undefined && this.options.isStopped?.() === true;
    if (this.isStopped) return undefined;
    const result = this.classify(task, trial, skips);
    if (result === 'failed') {
      this.failure = { spec, trial, point };
      return undefined;
    }
    if (result === 'undecided') this.undecided ??= { spec, trial, point };
    if (result !== 'uncaught') return result;
    this.uncaught.add(`${round}/${point.calls}`);
    return this.tryOne(task, following);
  }

  /**
   * Classifies a run, and records it if it passed. `uncaught` means that the test did not catch the error of a call to the
   * crashed host.
   */
  private classify(task: Task, trial: T | undefined, skips: boolean): StateResult | 'failed' | 'uncaught' {
    const { point } = task.planned;
    if (trial?.crash === undefined) return 'failed';
    const { valid, verdicts } = trial.outcome;
    const { wasInterrupted, hitCall, restartFailed } = trial.crash;
    const failed = verdicts.filter((verdict) => verdict.valid === false).map(({ checker }) => checker);
    if (wasInterrupted) {
      if (failed.some((checker) => !['failures', 'crashes', 'ledger'].includes(checker))) return 'failed';
      return !hitCall || skips ? 'interrupted' : 'uncaught';
    }
    const calls = !hitCall ? 'unaffected' : skips ? 'skipped' : 'thrown';
    if (valid === true) {
      this.passed = trial;
      this.callsOf.set(task.state.key, calls);
      for (const { reached = {} } of verdicts)
        for (const [goal, isReached] of Object.entries(reached)) this.reached[goal] ||= isReached;
      return 'recovered';
    }
    const mustHold = (point.stage === 'complete' && !hitCall) || this.hasRecoveredBefore(task.planned, calls);
    if (valid === 'unknown') return mustHold ? 'undecided' : 'premature';
    // Only the test's own assertions can be premature. Checkers and invariants allow for interrupted operations, and no test
    // expects a program to crash.
    const onlyAssertionsFailed = !restartFailed && failed.every((checker) => checker === 'failures');
    return mustHold || (!onlyAssertionsFailed && point.stage !== 'first') ? 'failed' : 'premature';
  }

  private hasRecoveredBefore(planned: PlannedPoint, calls: Calls): boolean {
    const position = this.positions.get(planned)!;
    const kinds: Calls[] = calls === 'unaffected' ? [calls, 'thrown', 'skipped'] : [calls, 'unaffected'];
    return kinds.some((kind) => (this.recovered.get(`${planned.round}/${kind}`) ?? position) < position);
  }

  private skips({ planned: { point, round } }: Task): boolean {
    return 'step' in point.address && this.uncaught.has(`${round}/${point.calls}`);
  }

  private runOf(task: Task): SearchTask<T | undefined> {
    const { planned, state } = task;
    const skips = this.skips(task);
    return {
      id: `${state.key}/${JSON.stringify(planned.point.address)}/${skips}`,
      perform: () => this.options.perform(specOf(planned.point, state, skips)),
    };
  }
}
