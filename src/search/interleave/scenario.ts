import { blindSpot, blindSpotsIn } from '../../../checkers/blind-spot.ts';
import type { BlindSpot } from '../../../checkers/checker.ts';
import { signatureOf } from '../../../checkers/serial/conflicts.ts';
import type { Match } from '../../../checkers/serial/mismatch.ts';
import {
  isSuccess,
  type Label,
  type ObservedCall,
  SUITE_WENT_ON,
  type TrialOutcome,
  UNAVAILABLE_EVENT,
} from '../../../checkers/serial/outcome.ts';
import { generalPath } from '../../../checkers/serial/paths.ts';
import { lastValueOf, SERIAL_CHECKER } from '../../../checkers/serial/serial.ts';
import { judgeFunctionTest } from '../../core/function-test/judging/judge.ts';
import type { TestResult } from '../../core/function-test/run/task.ts';
import { acceptedPaths } from '../../core/spec/accept.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { modeOf, type TestSurvey, type Trial } from '../../core/world/interleaving.ts';
import { MINUTE, type Nanos, SECOND } from '../../core/world/nanos.ts';
import { type Explanation, explain, type TrialInputs } from '../../run/trials/explain.ts';
import { withInputs } from '../../run/trials/inputs.ts';
import { namesOf } from '../../run/trials/operation-names.ts';
import { serialTrial, type TrialRun, type TrialRunner } from '../../run/trials/trial-runner.ts';
import { type Scenario, TURN } from './choose-scenarios.ts';
import { disturbancesOf, interleavingsOf, type Step, type Steps } from './choose-steps.ts';
import { keysOf, symptomKeysOf } from './finding-keys.ts';

/** How long a probe watches for the background work of an operation, and for periodic jobs. */
const PROBE_TIME: Nanos = 2 * MINUTE;

const NOT_COMPARED = 'some trials could not be judged, because their serial runs did not finish';

/** A trial that did not pass. */
export interface Finding {
  /** Trials that share one of these keys show the same bug. */
  readonly keys: readonly string[];
  /** The verdict of the trial from a snapshot. Its spec replays the trial. */
  readonly outcome: Outcome;
  readonly result: TestResult;
  readonly inputs: TrialInputs;
}

/** The result of one turn of a scenario. */
export interface Turn {
  /** The number of trials that ran. */
  performed: number;
  /** The number of trials that did not reach their operations or their call. */
  missed: number;
  /** The numbers of trials that remain in the plan, and beyond it. */
  planned: number;
  others: number;
  /** Whether the next trial is more promising than a new pair of operations. */
  isPromising: boolean;
  /** Whether a constraint has caught a race, so that the next trials may well show one. */
  isClose: boolean;
  readonly findings: Finding[];
  /** A trial that the cheap experiments do not explain. The scenario's next turn only examines it further. */
  suspect?: Finding;
  /** The comparisons of the trials that passed. */
  readonly matches: Match[];
  /** The blind spots of its runs. */
  readonly blindSpots: BlindSpot[];
  /** Descriptions of the data that its trials could not read. */
  readonly unread: string[];
  /** The outcome of a serial run that begins with operation A. Undefined if that run did not finish. */
  serial: TrialOutcome | undefined;
}

/** The facts that all scenarios of a search share. */
export interface SearchContext {
  readonly spec: TestSpec;
  readonly survey: TestSurvey;
  readonly runner: TrialRunner;
  readonly recoveryTime: Nanos;
  /** The stored trial whose bug the search looks for. */
  readonly stored: Trial | undefined;
}

/** Performs the trials of one scenario, a few at a time. */
export class ScenarioSearch {
  readonly scenario: Scenario;
  private readonly context: SearchContext;
  private remaining: { planned: Step[]; others: Step[] } | undefined;
  private promising: ReadonlySet<Step | undefined> = new Set();
  private settle: Nanos = 0;
  private serial: TrialOutcome | undefined;
  /** The latest turn, which may be unfinished. */
  turn!: Turn;
  private suspect: TrialRun | undefined;
  /** The keys of the scenario's findings, and the paths in which they differ from serial runs. */
  private readonly reported = new Set<string>();
  private readonly wrongPaths = new Set<string>();

  constructor(scenario: Scenario, context: SearchContext) {
    this.scenario = scenario;
    this.context = context;
  }

  async takeTurn(): Promise<Turn> {
    const lists = { findings: [], matches: [], blindSpots: [], unread: [] };
    const turn: Turn = {
      performed: 0,
      missed: 0,
      planned: 0,
      others: 0,
      isPromising: false,
      isClose: false,
      serial: undefined,
      ...lists,
    };
    this.turn = turn;
    const isQuick = this.remaining === undefined && this.scenario.isInFirstRound === true;
    if (this.remaining === undefined) {
      const steps = await this.chooseSteps();
      this.promising = new Set(steps.planned.slice(0, steps.promising));
      const [planned, others] = [steps.planned, steps.others].map((list) =>
        list.filter((step) => this.isWanted(step)),
      ) as [Step[], Step[]];
      this.remaining = this.scenario.isPlanned
        ? { planned, others }
        : { planned: [], others: [...planned, ...others] };
    }
    const { planned, others } = this.remaining;
    const steps = planned.length > 0 ? planned : others;
    const isPromising = this.promising.has(steps[0]);
    const { suspect } = this;
    this.suspect = undefined;
    // After a race, the other delays most likely show the same bug.
    const postponeRest = () => others.unshift(...planned.splice(0));
    if (suspect !== undefined && (await this.examine(suspect, false))) postponeRest();
    // The less promising trials wait until the other scenarios have had their turn.
    while (
      !suspect &&
      steps.length > 0 &&
      turn.performed < TURN &&
      this.promising.has(steps[0]) === isPromising
    ) {
      turn.performed++;
      const trial = { ...this.trialOf(this.scenario, this.settle), ...steps.shift()! };
      const hasRaced = await this.examine(await this.context.runner.run(trial), isQuick);
      if (hasRaced && steps === planned && this.scenario.with !== undefined) postponeRest();
      if (isQuick && turn.performed > turn.missed) break;
    }
    return Object.assign(turn, {
      planned: planned.length,
      others: others.length,
      isPromising: this.promising.has(planned[0]),
      serial: this.serial,
    });
  }

  /** The bug of an interruption cannot move to a delay, nor the reverse. */
  private isWanted({ kind }: Step): boolean {
    const { stored } = this.context;
    return stored === undefined || this.scenario.with !== undefined || modeOf({ kind }) === modeOf(stored);
  }

  private trialOf({ operation, with: other }: Pick<Trial, 'operation' | 'with'>, settle: Nanos) {
    const names = namesOf([operation, other], this.context.survey.operations);
    return { operation, ...(other !== undefined && { with: other }), names, settle };
  }

  /** Lists no trials unless operation A succeeds or writes when it runs first. */
  private async chooseSteps(): Promise<Steps> {
    const { operation, with: other, probes, newCalls = new Set() } = this.scenario;
    const none = { planned: [], others: [], promising: 0 };
    let [probe, idle]: (readonly ObservedCall[])[] = [[], []];
    let lastWork = 0;
    for (const number of new Set(probes)) {
      this.serial = await this.probe(number, 'A');
      probe = this.serial?.calls ?? [];
      idle = (probe.some(({ isLate }) => isLate) && (await this.probe(number, ''))?.calls) || [];
      const periodic = new Set(idle.map(signatureOf));
      const work = probe.filter(
        (call) => call.isLate && call.effect !== 'none' && !periodic.has(signatureOf(call)),
      );
      lastWork = Math.max(lastWork, work.at(-1)?.time ?? 0);
    }
    // Two operations have twice the background work.
    this.settle = Math.min(PROBE_TIME, (2 + Math.ceil((2 * lastWork) / SECOND)) * SECOND);
    if (other === undefined)
      return isEffective(this.serial, 'A') ? disturbancesOf(probe!, idle!, newCalls) : none;
    const inOrder = (order: string) =>
      this.serialRun(serialTrial(this.trialOf(this.scenario, this.settle), order));
    const forward = await inOrder('AB');
    this.serial = forward;
    if (!isEffective(forward, 'A')) return none;
    const backward = other === operation ? undefined : await inOrder('BA');
    const sideOf = (outcome: TrialOutcome, label: Label) => ({
      own: callsOf(outcome, label),
      all: outcome.calls,
    });
    const seenOf = (label: Label) => [forward, backward].flatMap((outcome) => callsOf(outcome, label));
    const seen =
      other === operation
        ? { A: [], B: [...seenOf('A'), ...seenOf('B')] }
        : { A: seenOf('A'), B: seenOf('B') };
    // No client has a cookie or a token before A has created it. Such a request counts only if its older credentials are enough.
    const { needs } = this.context.survey.operations.find(({ number }) => number === other)!;
    const canFollow = isEffective(forward, 'B') && !needs.includes(operation);
    if (other !== operation && !canFollow && !isEffective(backward, 'B')) return none;
    return interleavingsOf(
      { A: sideOf(forward!, 'A'), ...(isEffective(backward, 'B') && { B: sideOf(backward!, 'B') }) },
      seen,
    );
  }

  private probe(operation: number, order: string): Promise<TrialOutcome | undefined> {
    return this.serialRun(serialTrial(this.trialOf({ operation }, PROBE_TIME), order, { isProbe: true }));
  }

  private async serialRun(trial: Trial): Promise<TrialOutcome | undefined> {
    const run = await this.context.runner.run(trial);
    return this.hasPassed(run) ? run.outcome : undefined;
  }

  /** Compares a trial with serial runs. Returns true if it has shown a new race. */
  private async examine(run: TrialRun, isQuick: boolean): Promise<boolean> {
    const { turn } = this;
    const { spec, runner, recoveryTime } = this.context;
    if (!this.hasPassed(run)) return false;
    const { trial } = run;
    turn.unread.push(...run.outcome!.unread);
    // A thread is delayed by refusing its lock, and SQLite reports that if the program has no busy timeout.
    if (
      run.outcome!.calls.some(
        ({ disturbance, result }) => disturbance === 'held' && result?.error?.startsWith('SQLITE_BUSY'),
      )
    ) {
      turn.missed++;
      return false;
    }
    const explanation = await explain(run, {
      ...{ runner, recoveryTime, acceptedPaths: acceptedPaths(spec.accept) },
      isQuick,
      onRun: (other) => this.hasPassed(other),
      isReported: (one) => this.isReported(one),
    });
    if (explanation === undefined) turn.blindSpots.push(blindSpot('unrepeatable-operations', NOT_COMPARED));
    const hasReachedCall =
      trial.at === undefined || run.outcome!.calls.some(({ disturbance }) => disturbance !== undefined);
    if (explanation?.anomaly === undefined) {
      if (explanation !== undefined && hasReachedCall) turn.matches.push(explanation.match);
      else turn.missed++;
      return false;
    }
    if (this.isReported(explanation)) return false;
    const inputs = {
      survey: runner.survey,
      references: explanation.references,
      trial: explanation.run.trial,
    };
    const finding = findingOf(
      this.judge(trial, explanation.run, inputs),
      explanation.run,
      inputs,
      keysOf(explanation),
    );
    if (isQuick) {
      [this.suspect, turn.suspect] = [run, finding];
      return false;
    }
    this.report(finding);
    // A constraint has caught this race. With another delay the operation may get past it.
    if (explanation.anomaly.kind === 'unhandled-conflict') {
      this.promising = new Set(this.remaining!.planned);
      turn.isClose = true;
    }
    if (explanation.anomaly.kind !== 'race' || explanation.doubt !== undefined) return false;
    for (const path of wrongPathsOf(explanation.match)) this.wrongPaths.add(path);
    return true;
  }

  /** A scenario shows a second race only if other data goes wrong. */
  private isReported(explanation: Explanation): boolean {
    const { match } = explanation;
    const isSameDamage = match.mismatches.some(({ differences }) => {
      const stored = differences.filter(({ isVisible }) => !isVisible);
      return (stored.length > 0 ? stored : differences).every(({ path }) =>
        this.wrongPaths.has(dataOf(path)),
      );
    });
    return (
      (explanation.anomaly!.kind === 'race' && isSameDamage) ||
      keysOf(explanation).some((key) => this.reported.has(key))
    );
  }

  /** Judges a run without any comparison. Reports it if it has failed, as by a crash. */
  private hasPassed(run: TrialRun): boolean {
    if (run.result === undefined) return true;
    const inputs = { survey: this.context.runner.survey, references: [], trial: run.trial };
    const outcome = this.judge(run.trial, run, inputs);
    const others = outcome.verdicts.filter(({ checker }) => checker !== SERIAL_CHECKER);
    const blindSpots = others.flatMap(blindSpotsIn);
    this.turn.blindSpots.push(...blindSpots);
    if (run.outcome !== undefined && others.every(({ valid }) => valid === true)) {
      if (run.trial.kind === 'serial' && blindSpots.length === 0) run.result = undefined;
      return true;
    }
    const isUnavailable = outcome.valid !== false && run.result.history.fCode(UNAVAILABLE_EVENT) >= 0;
    if (!isUnavailable) this.report(findingOf(outcome, run, inputs, []));
    else if (run.trial.kind !== 'serial') this.turn.missed++;
    if (lastValueOf(run.result.history, UNAVAILABLE_EVENT) === SUITE_WENT_ON)
      this.turn.blindSpots.push(blindSpot('unrepeatable-operations', SUITE_WENT_ON));
    return false;
  }

  private judge(trial: Trial, { result }: TrialRun, inputs: TrialInputs): Outcome {
    const { interleave: _, ...spec } = this.context.spec;
    return judgeFunctionTest({ ...spec, trial }, withInputs(result!, inputs));
  }

  private report(finding: Finding): void {
    if (!finding.keys.some((key) => this.reported.has(key))) this.turn.findings.push(finding);
    for (const key of finding.keys) this.reported.add(key);
  }
}

function findingOf(
  outcome: Outcome,
  run: TrialRun,
  inputs: TrialInputs,
  callKeys: readonly string[],
): Finding {
  return { keys: [...symptomKeysOf(outcome), ...callKeys], outcome, result: run.result!, inputs };
}

function callsOf(outcome: TrialOutcome | undefined, label: Label): ObservedCall[] {
  return outcome?.calls.filter(({ by }) => by === label) ?? [];
}

/** Whether an operation has succeeded, or has written although it was rejected. */
function isEffective(outcome: TrialOutcome | undefined, label: Label): boolean {
  return (
    isSuccess(outcome?.observations[0]?.responses[label]) ||
    callsOf(outcome, label).some(({ effect }) => effect === 'write')
  );
}

function wrongPathsOf({ mismatches }: Match): string[] {
  return mismatches.flatMap(({ differences }) => differences.map(({ path }) => dataOf(path)));
}

/** The table of a path. */
function dataOf(path: string): string {
  return generalPath(path).split('[]')[0]!;
}
