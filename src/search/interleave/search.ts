import type { Verdict } from '../../../checkers/checker.ts';
import { SERIAL_CHECKER } from '../../../checkers/serial/serial.ts';
import { InvariantError } from '../../core/faults/invariant.ts';
import { judgeFunctionTest } from '../../core/function-test/judging/judge.ts';
import type { TestResult } from '../../core/function-test/run/task.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { DEFAULT_RECOVERY_TIME, DEFAULT_TRIALS } from '../../core/world/interleaving.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { isUnconfirmed } from '../../run/snapshots/confirm.ts';
import { type PerformRun, TrialRunner } from '../../run/trials/trial-runner.ts';
import { LookAhead } from '../look-ahead.ts';
import type { SearchHost } from '../search.ts';
import { Agenda, isMinor } from './agenda.ts';
import { scenariosLike, scenariosOf } from './choose-scenarios.ts';
import { Coverage, unsearchable } from './coverage.ts';
import { type Finding, ScenarioSearch, type Turn } from './scenario.ts';

/** The search for the bug of a stored trial may exceed its limit by this factor, since only a complete plan shows a fix. */
const RECHECK_FACTOR = 10;

/** The number of turns per worker that may run ahead of the search. Turns differ much in length. */
const REACH = 6;

const NO_SUCCESS =
  'nothing was interleaved, because no request of the test succeeded; its output may show why';

export interface InterleaveOptions
  extends Pick<SearchHost, 'parallel' | 'isStopped' | 'isLate' | 'onProgress' | 'announce'> {
  readonly perform: PerformRun;
  readonly recoveryTime?: Nanos | undefined;
  /** Whether the limit applies only beyond the plan. */
  readonly completesPlan: boolean;
  /** Called once for each distinct finding. A stopped search also passes the trials that it has not examined fully. */
  onFinding(finding: Finding): Promise<void>;
  /** Called for a trial of the first round whose data looks wrong. */
  onSuspect(finding: Finding): void;
  /** Called if the undisturbed run did not pass. */
  onFailedTest(result: TestResult, outcome: Outcome): Promise<void>;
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
  const { operations } = survey;
  // A passing test may consist of rejected requests that write, such as failed logins.
  const calls = Object.values(survey.calls ?? {}).flat();
  const isBroken =
    operations.length > 0 &&
    !operations.some(({ hasSucceeded }) => hasSucceeded) &&
    (outcome.valid !== true || scenarios.length === 0 || calls.every(({ effect }) => effect === 'none'));
  const problem = isBroken ? NO_SUCCESS : unsearchable(undisturbed, scenarios, trial);
  if (isBroken && outcome.valid !== true) options.announce(NO_SUCCESS);
  if (outcome.valid !== true) await options.onFailedTest(undisturbed, outcome);
  // A failing test of a suite says nothing about its other tests.
  const mayGoOn = outcome.valid === true || (survey.commands === 'with requests' && trial === undefined);
  if (!mayGoOn || problem !== undefined) {
    const reason = problem ?? 'nothing was interleaved, because the test itself does not pass';
    const verdict = { checker: SERIAL_CHECKER, anomalies: [], counts: {}, vacuous: [], reason };
    return { undisturbed, outcome, verdict: { ...verdict, valid: 'unknown' } };
  }
  const runner = new TrialRunner(survey, options.perform);
  const context = {
    spec: test,
    survey,
    runner,
    stored: trial,
    recoveryTime: options.recoveryTime ?? DEFAULT_RECOVERY_TIME,
  };
  const coverage = new Coverage(survey, scenarios, { spec, verdicts: outcome.verdicts });
  const searches = scenarios.map((scenario) => new ScenarioSearch(scenario, context));
  await takeTurns(searches, coverage, { ...options, spec, limit });
  return { undisturbed, outcome, verdict: coverage.verdict() };
}

/** Gives the scenarios their turns, and passes on their findings: wrong data after the first round, and the others after the plan. */
async function takeTurns(
  searches: readonly ScenarioSearch[],
  coverage: Coverage,
  {
    spec: { trial, interleave },
    limit,
    parallel,
    ...options
  }: InterleaveOptions & { readonly spec: TestSpec; readonly limit: number },
): Promise<void> {
  const agenda = new Agenda(searches);
  const lookAhead = new LookAhead<Turn>(parallel, parallel === 1 ? 1 : REACH * parallel);
  const isAtLimit = () =>
    (coverage.trials >= limit && !(options.completesPlan && agenda.hasPlan)) ||
    (trial !== undefined && (agenda.hasFound || (!agenda.hasPlan && coverage.trials >= interleave!)));
  try {
    while (!options.isStopped()) {
      const { hasPlan } = agenda;
      const work = agenda.next(options.isLate(), isAtLimit());
      if (work === undefined) return;
      if ('finding' in work) {
        await options.onFinding(work.finding);
        continue;
      }
      const turn = await lookAhead.take(work.task, work.following);
      if (turn.suspect && !isMinor(turn.suspect)) options.onSuspect(turn.suspect);
      agenda.add(work.task, turn);
      coverage.add(work.task.scenario, turn);
      options.onProgress(
        coverage.trials,
        Math.max(coverage.expectedTrials, coverage.trials + agenda.planned),
      );
      if (hasPlan && !agenda.hasPlan && coverage.expectedTrials > DEFAULT_TRIALS)
        options.announce('completed the plan; the further trials are less likely to find a bug');
    }
  } catch (error) {
    if (error instanceof InvariantError || !options.isStopped()) throw error;
  } finally {
    await lookAhead.drain();
    coverage.isStopped = options.isStopped();
    for (const finding of agenda.remainingFindings(coverage.isStopped)) await options.onFinding(finding);
  }
}

/**
 * Orders findings: wrong states that clients can see, other failures such as crashes, differences in the responses alone, differences
 * in a database alone, unhandled errors, undecided runs, and unconfirmed findings.
 */
export function rankOf({ valid, verdicts }: Pick<Outcome, 'valid' | 'verdicts'>): number {
  if (isUnconfirmed({ verdicts })) return 6;
  const serial = verdicts.find(({ checker, valid }) => checker === SERIAL_CHECKER && valid === false);
  if (serial === undefined) return valid === false ? 1 : 5;
  if (serial.anomalies[0]!.kind === 'unhandled-conflict') return 4;
  if (serial.details?.isVisible !== true) return 3;
  return serial.details.isInState === true ? 0 : 2;
}
