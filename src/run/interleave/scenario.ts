import { blindSpotsIn } from '../../../checkers/blind-spot.ts';
import type { BlindSpot } from '../../../checkers/checker.ts';
import { shapeOf } from '../../../checkers/comparison/generated-values.ts';
import { type Match, matchOf } from '../../../checkers/serial/match.ts';
import {
  isSuccess,
  type ObservedCall,
  type TrialOutcome,
  UNAVAILABLE_EVENT,
} from '../../../checkers/serial/outcome.ts';
import { anomalyOf, SERIAL_CHECKER } from '../../../checkers/serial/serial.ts';
import { judgeFunctionTest } from '../../core/function-test/judging/judge.ts';
import { acceptedPaths } from '../../core/spec/accept.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { MINUTE, type Nanos, SECOND } from '../../core/world/nanos.ts';
import { symptomsOf } from '../campaign/findings/symptoms.ts';
import { interleavingsOf, interruptionsOf, type Scenario, type Step, type Steps } from './plan.ts';
import {
  serialTrial,
  type TrialInputs,
  type TrialRun,
  type TrialRuns,
  VARIANTS,
  withInputs,
} from './trial-runs.ts';

/** How long a system may take to recover from an interruption. */
const RECOVERY_TIME: Nanos = 2 * MINUTE;

/** The most trials of a scenario in one turn, once its likely trials are done. */
const TURN = 6;

/** A trial that did not pass. */
export interface Finding {
  /** Identifies the bug, whichever trial shows it. */
  readonly key: string;
  /** The verdict of the trial from a snapshot. Its spec replays the trial. */
  readonly outcome: Outcome;
  readonly inputs: TrialInputs;
}

/** The result of one turn of a scenario. */
export interface Turn {
  /** The number of trials that ran. */
  readonly performed: number;
  /** The number of trials that did not reach their operations or their call. */
  readonly missed: number;
  /** The number of trials that remain. */
  readonly remaining: number;
  readonly findings: readonly Finding[];
  /** The comparisons of the trials that passed. */
  readonly matches: readonly Match[];
  /** The blind spots of its runs. */
  readonly blindSpots: readonly BlindSpot[];
  /** Descriptions of the data that its trials could not read. */
  readonly unread: readonly string[];
  /** The outcome of the operation alone. Undefined if that run did not finish. */
  readonly alone: TrialOutcome | undefined;
}

/** Why a trial has no matching serial run: it has a finding, or the test did not reach its operations. */
type Problem = 'failed' | 'unavailable';

/** Performs the trials of one scenario, a few at a time. */
export class ScenarioSearch {
  readonly scenario: Scenario;
  private readonly spec: TestSpec;
  private readonly runs: TrialRuns;
  private remaining: Step[] | undefined;
  private settle = RECOVERY_TIME;
  private readonly reported = new Set<string>();
  private readonly findings: Finding[] = [];
  private readonly blindSpots: BlindSpot[] = [];

  constructor(scenario: Scenario, spec: TestSpec, runs: TrialRuns) {
    this.scenario = scenario;
    this.spec = spec;
    this.runs = runs;
  }

  async takeTurn(): Promise<Turn> {
    const alone = await this.alone(this.scenario.operation, 'A');
    const steps = this.remaining === undefined ? await this.plan(alone) : undefined;
    this.remaining ??= [...steps!.rest];
    const tried = steps?.likely ?? this.remaining.splice(0, TURN);
    const matches: Match[] = [];
    const unread: string[] = [];
    let missed = 0;
    for (const step of tried) {
      const run = await this.runs.run({ ...this.scenario, ...step, settle: this.settle });
      const result = await this.explain(run);
      if (result === 'failed') continue;
      unread.push(...(run.outcome?.unread ?? []));
      if (result === 'unavailable' || !hasReachedCall(run)) missed++;
      else matches.push(result);
    }
    return {
      performed: tried.length,
      missed,
      remaining: this.remaining.length,
      findings: this.findings.splice(0),
      matches,
      blindSpots: this.blindSpots.splice(0),
      unread,
      alone,
    };
  }

  /** Lists no trials unless each operation succeeds when it runs first. */
  private async plan(alone: TrialOutcome | undefined): Promise<Steps> {
    const { operation, with: other } = this.scenario;
    const none = { likely: [], rest: [] };
    if (!isSuccess(alone?.observations[0]?.responses.A)) return none;
    const background = new Set((await this.alone(operation, ''))?.calls.map(shapeOfCall));
    const isBackground = (call: ObservedCall) => background.has(shapeOfCall(call));
    if (other === undefined) return interruptionsOf(alone!.calls, isBackground);
    const own = alone!.calls.filter(
      (call) => !call.isLate || (call.effect !== 'none' && !isBackground(call)),
    );
    // Wait twice as long as the operation's own background work takes, since two operations have twice the work.
    const lastWork = own.findLast(({ isLate }) => isLate)?.time ?? 0;
    this.settle = Math.min(RECOVERY_TIME, (2 + Math.ceil((2 * lastWork) / SECOND)) * SECOND);
    if (other === operation) return interleavingsOf({ A: alone!.calls });
    const reversed = await this.serial({ ...this.scenario, settle: this.settle }, 'BA');
    if (!isSuccess(reversed?.observations[0]?.responses.B)) return none;
    return interleavingsOf({ A: alone!.calls, B: reversed!.calls });
  }

  private alone(operation: number, order: string): Promise<TrialOutcome | undefined> {
    return this.serial({ operation, settle: RECOVERY_TIME }, order);
  }

  private async serial(...args: Parameters<typeof serialTrial>): Promise<TrialOutcome | undefined> {
    const run = await this.runs.run(serialTrial(...args));
    return this.problemOf(run) === undefined ? run.outcome : undefined;
  }

  /** Compares a trial with more and more serial runs. Returns the comparison once one explains it. */
  private async explain(run: TrialRun): Promise<Match | Problem> {
    const own = this.problemOf(run);
    if (own !== undefined) return own;
    for (let variants = 1; ; variants = variants === 1 ? 2 : VARIANTS) {
      const serialRuns = await this.runs.serialRunsFor(run, variants);
      for (const serial of serialRuns) {
        const problem = this.problemOf(serial);
        if (problem !== undefined) return problem;
      }
      const inputs = this.runs.inputsFrom(serialRuns);
      const match = matchOf(run.outcome!, inputs.references, acceptedPaths(this.spec.accept));
      const anomaly = anomalyOf(run.outcome!, inputs.references, match);
      if (anomaly === undefined) return match;
      if (this.reported.has(`${anomaly.kind} ${anomaly.subtype}`)) return 'failed';
      if (variants < VARIANTS) continue;
      this.report(this.judge(run, inputs), inputs);
      return 'failed';
    }
  }

  /** Judges a run without any comparison. Reports it if it has failed, as by a crash. */
  private problemOf(run: TrialRun): Problem | undefined {
    const inputs = this.runs.inputsFrom([]);
    const outcome = this.judge(run, inputs);
    const others = outcome.verdicts.filter(({ checker }) => checker !== SERIAL_CHECKER);
    this.blindSpots.push(...others.flatMap(blindSpotsIn));
    if (run.outcome !== undefined && others.every(({ valid }) => valid === true)) return undefined;
    if (outcome.valid !== false && run.result.history.fCode(UNAVAILABLE_EVENT) >= 0) return 'unavailable';
    this.report(outcome, inputs);
    return 'failed';
  }

  private judge({ trial, result }: TrialRun, inputs: TrialInputs): Outcome {
    const { interleave: _, ...spec } = this.spec;
    return judgeFunctionTest({ ...spec, trial }, withInputs(result, inputs));
  }

  private report(outcome: Outcome, inputs: TrialInputs): void {
    const key = symptomsOf(outcome)[0]?.key ?? outcome.verdicts.map(({ reason }) => reason).join();
    if (!this.reported.has(key)) this.findings.push({ key, outcome, inputs });
    this.reported.add(key);
  }
}

/** Whether a trial has delayed or interrupted its call. A synchronous call cannot be delayed. */
function hasReachedCall({ trial, outcome }: TrialRun): boolean {
  return trial.call === undefined || outcome!.calls.some(({ disturbance }) => disturbance !== undefined);
}

function shapeOfCall({ from, to, text }: ObservedCall): string {
  return `${from} ${to} ${shapeOf(text)}`;
}
