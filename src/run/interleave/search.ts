import type { Verdict } from '../../../checkers/checker.ts';
import { together } from '../../../checkers/compose.ts';
import { SERIAL_CHECKER, trialReportIn } from '../../../checkers/serial/serial.ts';
import { judgeFunctionTest } from '../../core/function-test/judging/judge.ts';
import type { TestResult } from '../../core/function-test/run/task.ts';
import { withStrictVerdict } from '../../core/spec/blind-spots.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { DEFAULT_RECOVERY_TIME } from '../../core/world/interleaving.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { LookAhead } from '../search/look-ahead.ts';
import { type Scenario, scenariosLike, scenariosOf } from './choose-scenarios.ts';
import { Coverage, unsearchable } from './coverage.ts';
import { type Finding, ScenarioSearch, type Turn } from './scenario.ts';
import { type PerformRun, TrialRunner } from './trial-runner.ts';

/** The search for the bug of a stored trial may exceed its limit by this factor, since only a complete plan shows a fix. */
const RECHECK_FACTOR = 10;

/** Beyond the plan, at least this many scenarios take turns, so that the workers have something to do. */
const MIN_QUEUED = 8;

/** The number of turns per worker that may run ahead of the search. Turns differ much in length. */
const REACH = 6;

export interface InterleaveOptions {
  readonly perform: PerformRun;
  /** The number of scenarios that run at once. It does not change the result. */
  readonly parallel?: number | undefined;
  readonly recoveryTime?: Nanos | undefined;
  /** Called once for each distinct finding, as soon as it is certain. */
  onFinding(finding: Finding): Promise<void>;
  /** Called after some more trials, with the evidence so far. */
  onTrials?(count: number, coverage: Pick<Coverage, 'verdict' | 'expectedTrials'>): void;
}

export interface InterleaveResult {
  /** The undisturbed run of the test, and its verdict. If that is not valid, there are no trials, unless a command sends the operations. */
  readonly undisturbed: TestResult;
  readonly outcome: Outcome;
  /** States what the search has tried and compared. It does not include the findings. */
  readonly verdict: Verdict;
}

/** Whether a spec asks for a search of interleavings. Another search, such as shrinking, only wants the run that its spec describes. */
export function isInterleaveSearch({
  interleave,
  script,
  branch,
  steering,
  crash,
  sabotage,
}: TestSpec): boolean {
  return (
    interleave !== undefined && [script, branch, steering, crash, sabotage].every((one) => one === undefined)
  );
}

/** Runs the operations of a sequential test concurrently and interrupted. With `spec.trial`, it only looks for that trial's bug. */
export async function searchInterleavings(
  spec: TestSpec,
  options: InterleaveOptions,
): Promise<InterleaveResult> {
  const { trial, ...test } = spec;
  const undisturbed = await options.perform({});
  const outcome = judgeFunctionTest(test, undisturbed);
  const survey = undisturbed.survey!;
  const limit = spec.interleave! * (trial === undefined ? 1 : RECHECK_FACTOR);
  const scenarios = trial === undefined ? scenariosOf(survey, limit) : scenariosLike(trial, survey);
  const problem = unsearchable(undisturbed, scenarios, trial);
  // A failing test of a suite says nothing about its other tests.
  const mayGoOn = outcome.valid === true || (survey.commands === 'with requests' && trial === undefined);
  if (!mayGoOn || problem !== undefined) {
    const reason = problem ?? 'nothing was interleaved, because the test itself does not pass';
    const verdict = { checker: SERIAL_CHECKER, anomalies: [], counts: {}, vacuous: [], reason };
    return { undisturbed, outcome, verdict: { ...verdict, valid: 'unknown' } };
  }
  const { parallel = 1 } = options;
  const runner = new TrialRunner(survey, options.perform);
  const context = {
    spec: test,
    survey,
    runner,
    stored: trial,
    recoveryTime: options.recoveryTime ?? DEFAULT_RECOVERY_TIME,
  };
  const coverage = new Coverage(survey, scenarios, { spec, verdicts: outcome.verdicts });
  const lookAhead = new LookAhead<Turn>(parallel, parallel === 1 ? 1 : REACH * parallel);
  const reported = new Set<string>();
  const tasks = scenarios.map((scenario, i) => {
    const search = new ScenarioSearch(scenario, context);
    return { id: String(i), snapshot: scenario.operation, scenario, perform: () => search.takeTurn() };
  });
  const plan = tasks.filter(({ scenario }) => scenario.isPlanned);
  const unplanned = tasks.filter(({ scenario }) => !scenario.isPlanned);
  const others: typeof tasks = [];
  try {
    while (coverage.trials < limit) {
      // Beyond the plan, further trials of its scenarios alternate with new scenarios.
      if (plan.length === 0) others.push(...unplanned.splice(0, Math.max(1, MIN_QUEUED - others.length)));
      const task = plan.shift() ?? others.shift();
      if (task === undefined) break;
      const turn = await lookAhead.take(task, [...plan, ...others]);
      coverage.add(task.scenario, turn);
      options.onTrials?.(turn.performed, coverage);
      // The numbers of an old trial select many scenarios, and their plans are enough.
      const goesOn = turn.others > 0 && (trial === undefined || trial.names !== undefined);
      // Every kind of operation has a turn before any has its second.
      const firstPair = plan.findIndex(({ scenario }) => isPair(scenario));
      const precedesPairs = turn.isPromising && !isPair(task.scenario) && firstPair >= 0;
      if (turn.planned > 0) plan.splice(turn.isClose ? 0 : precedesPairs ? firstPair : plan.length, 0, task);
      else if (goesOn) others.push(task);
      for (const finding of turn.findings) {
        if (!finding.keys.some((key) => reported.has(key))) await options.onFinding(finding);
        for (const key of finding.keys) reported.add(key);
      }
      if (
        trial !== undefined &&
        (reported.size > 0 || (plan.length === 0 && coverage.trials >= spec.interleave!))
      )
        break;
    }
  } finally {
    await lookAhead.drain();
  }
  return { undisturbed, outcome, verdict: coverage.verdict() };
}

function isPair({ operation, with: other = operation }: Scenario): boolean {
  return other !== operation;
}

/** Returns the outcome of a search without findings, whose undisturbed run has passed. */
export function outcomeOfSearch({ outcome, verdict }: InterleaveResult, spec: TestSpec): Outcome {
  const verdicts = withStrictVerdict([...outcome.verdicts, verdict], spec);
  return { ...outcome, verdicts, valid: together(verdicts.map(({ valid }) => valid)) };
}

/**
 * Orders findings: wrong states that clients can see, other failures such as crashes, differences in the responses alone, differences
 * in a database alone, unhandled errors, and undecided runs.
 */
export function rankOf({ valid, verdicts }: Pick<Outcome, 'valid' | 'verdicts'>): number {
  const serial = verdicts.find(({ checker, valid }) => checker === SERIAL_CHECKER && valid === false);
  if (serial === undefined) return valid === false ? 1 : 5;
  if (serial.anomalies[0]!.kind === 'unhandled-conflict') return 4;
  if (serial.details?.isVisible !== true) return 3;
  return serial.details.isInState === true ? 0 : 2;
}

/** Names a finding in one line. With `isSpecific`, it also names the data, which distinguishes the bugs of one route. */
export function titleOf(
  { valid, verdicts }: Pick<Outcome, 'valid' | 'verdicts'>,
  isSpecific = false,
): string {
  const { anomalies, reason } = verdicts.find((verdict) => verdict.valid === valid)!;
  const [first] = anomalies;
  if (first === undefined) return `unknown: ${reason}`;
  // The subtype is part of a finding's ID, and calls any two requests of one route "twice".
  const { title } = trialReportIn(verdicts) ?? {};
  const subtype = title === undefined ? first.subtype : first.subtype?.replace(/^.* twice/, () => title);
  return `${first.kind}: ${subtype ?? first.error ?? first.message}${isSpecific && first.conflict ? `, on ${first.conflict}` : ''}`;
}
