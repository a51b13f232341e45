import { UsageError } from '../../../core/errors/usage-error.ts';
import { printNotice } from '../../../core/runtime/notice.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { canBeExplored } from '../../../core/spec/test-spec.ts';
import { inQuotes } from '../../../core/text/in-quotes.ts';
import { DEFAULT_TRIALS } from '../../../core/world/interleaving.ts';
import { isSimulated } from '../../../core/world/world.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import { acrossRuns } from '../../../run/judging/across-runs.ts';
import { type RunResult, withFurther } from '../../../run/pool/run-task.ts';
import { threadsForShortBatch } from '../../../run/pool/short-batch.ts';
import { Driver, isSearch, type TestRuns } from '../../../search/driver.ts';
import { Store } from '../../../store/store.ts';
import { readBudget } from '../../flags/budget.ts';
import { checkCoverageFlag, withCoverage } from '../../flags/coverage.ts';
import type { TestFlags } from '../../flags/test-flags.ts';
import { poolFor } from '../../flags/threads.ts';
import { failuresOf, REPLAY_OVERTIME, writeFailurePages } from '../../reports/failure-pages.ts';
import { descriptionsOf } from '../../reports/run-descriptions.ts';
import {
  endOfStopped,
  exitCodeOfRuns,
  noteRates,
  noteRejections,
  printJson,
  throwIfOnlyUsageErrors,
  warnOfLostRecords,
  warnOfMissingLogs,
} from '../../reports/run-results.ts';
import { writeSearchPage } from '../../reports/search-page.ts';
import { interruptible } from '../../terminal/interrupt.ts';
import { jsonOutput } from '../../terminal/json-output.ts';
import { type PrintAbove, progressOf, withProgress, withRunProgress } from '../../terminal/progress.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import type { ChosenTest } from './chosen-tests.ts';
import type { CiFlags } from './ci-reports.ts';
import { crashLimitOf } from './crash-points.ts';
import { type FinishedTest, isUntested } from './test-suite.ts';
import { verifyDeterminism } from './verify-determinism.ts';
import { virtualSearch } from './virtual-search.ts';

export type RunFlags = Pick<
  TestFlags,
  'bail' | 'explore' | 'crashPoints' | 'threads' | 'store' | 'json' | 'verifyDeterminism' | 'report'
> &
  Partial<Pick<TestFlags, 'budget' | 'interleave' | 'coverage'>> &
  CiFlags;

/** Prints the results as text. Not used with `--json`. */
export interface Reporter {
  onStart(): void;
  /** Called for each test, in order, as soon as it and all tests before it have ended. */
  onTestEnd?(test: FinishedTest): void;
  onEnd(tests: readonly FinishedTest[], store: Store): void;
}

/** Runs spec tests or function tests, each with its seeds, then stores and reports the results. Returns the exit code. */
export async function runTests(
  tests: readonly ChosenTest[],
  textReporter: Reporter,
  flags: RunFlags,
  terminal: Terminal,
  /** Called with the results before the summary is printed. */
  onResults?: (results: readonly RunResult[]) => void,
): Promise<number> {
  for (const test of tests) validateModes(test, flags);
  const resolvedTests = tests.map(({ resolved }) => resolved);
  checkCoverageFlag(resolvedTests, flags, { '--verify-determinism': flags.verifyDeterminism });
  const crashLimits = tests.map(({ resolved }) => crashLimitOf(resolved, flags));
  const specs = tests.map(({ resolved }) => resolved.spec);
  const ci = wantsCiReports(flags) ? new (await import('./ci-reports.ts')).CiReports(flags) : undefined;
  const pool = poolFor(specs, flags.threads);
  for (const { resolved } of tests) warnOfLateVerdict(resolved, terminal);
  if (flags.verifyDeterminism) return verifyDeterminism(resolvedTests, terminal);

  const driver = new Driver(pool, {
    budget: flags.budget === undefined ? undefined : readBudget(flags.budget),
    bails: flags.bail,
    usesAllThreads: flags.threads !== undefined,
    announce: flags.json ? undefined : printNotice,
  });
  const store = new Store(flags.store);
  store.prepare();
  const reporter = flags.json ? undefined : textReporter;
  reporter?.onStart();
  const total = tests.reduce((sum, { seeds }) => sum + seeds.length, 0);
  const tasks = flags.threads === undefined ? threadsForShortBatch(tests, pool.threads) : undefined;
  const runs = tests.map(
    ({ resolved: { spec }, seeds }, i): TestRuns => ({
      store: store.folder,
      keep: total === 1 ? 'all' : 'failures',
      spec,
      seeds,
      explores: flags.explore,
      crashLimit: crashLimits[i],
      // A budget replaces the default limit.
      completesPlan:
        flags.budget !== undefined &&
        spec.interleave === DEFAULT_TRIALS &&
        flags.interleave !== String(DEFAULT_TRIALS),
    }),
  );
  const hasServers = tests.some(({ resolved }) => resolved.kind === 'system' && resolved.servers);
  const perform = async (printAbove: PrintAbove): Promise<FinishedTest[]> => {
    const running = runs.map((one) => driver.run(one, tasks));
    // A failed internal assertion rejects all of these promises, but only the first is awaited. Avoid unhandled rejections.
    for (const test of running) test.catch(() => {});
    const finished: FinishedTest[] = [];
    for (const [i, { resolved, seeds }] of tests.entries()) {
      const results = acrossRuns(await running[i]!);
      noteRejections(results, store);
      const descriptions = descriptionsOf(
        resolved,
        store,
        terminal,
        flags.explore ? seeds.length : undefined,
        crashLimits[i],
      );
      const test = { resolved, seeds, results, descriptions };
      finished.push(test);
      if (reporter?.onTestEnd !== undefined) printAbove(() => reporter.onTestEnd?.(test));
    }
    return finished;
  };
  const performWithProgress = () =>
    total === 1 && !isSearch(runs[0]!)
      ? withRunProgress(() => (hasServers ? pool.activeRuns[0] : undefined), terminal, perform)
      : withProgress(
          progressOf(driver, () => total),
          terminal,
          perform,
        );
  const [{ result: finished, interrupted }, measured] = await withCoverage(resolvedTests, flags, () =>
    interruptible(() => driver.finishEarly('abort'), terminal, performWithProgress),
  );
  await pool.close();

  const results = withFurther(finished.flatMap((test) => test.results));
  throwIfOnlyUsageErrors(results);
  warnOfLostRecords(results, terminal);
  warnOfMissingLogs(results, store, terminal);
  // Record failure rates only for plain batches. Searches and --bail are biased towards failures.
  for (const [i, test] of finished.entries())
    if (test.seeds.length > 1 && !flags.explore && !flags.bail && !isSearch(runs[i]!))
      noteRates(test.results, store);
  onResults?.(results);
  if (driver.isCutShort && !interrupted) terminal.err(`the budget of ${flags.budget} has ended`);
  if (interrupted && flags.json) terminal.err(endOfStopped(results, total));
  const compared = (await ci?.add(finished, store, interrupted, terminal)) ?? finished;
  reporter?.onEnd(compared, store);
  const options = { json: flags.json, hasPage: flags.report === true };
  const coverage =
    measured &&
    (await import('../../reports/coverage.ts')).reportRunCoverage(measured, store, terminal, options);
  if (flags.report) {
    // New findings get their pages first.
    const [known, fresh] = [true, false].map((wanted) =>
      results.filter((result) => (compared[0]?.isKnown?.(result) ?? false) === wanted),
    );
    await writeFailurePages(
      failuresOf([...fresh!, ...known!]),
      store,
      {
        ...flags,
        isWhole: total === 1,
        replayTime: interrupted ? 0 : driver.isCutShort ? REPLAY_OVERTIME : undefined,
      },
      terminal,
    );
    await writeSearchPage(
      finished.flatMap((test) => test.results),
      store,
      flags.json === true,
      terminal,
    );
  }
  for (const [i, { resolved }] of tests.entries()) {
    const hasFailed = failuresOf(finished[i]?.results ?? []).length > 0;
    const search = hasFailed && !flags.json ? virtualSearch(resolved) : undefined;
    if (search !== undefined)
      terminal.out(
        `\n  A run in real time does not replay. To search for this failure in virtual time:\n  ${terminal.momus} ${search.join(' ')}`,
      );
  }
  // Print the JSON last, because its records name the pages that were just written.
  if (flags.json)
    for (const test of finished) printJson(withFurther(test.results), test.descriptions, terminal);
  if (coverage && flags.json) terminal.out(jsonOutput({ coverage }));
  const code =
    (await ci?.finish(finished, terminal)) ?? (interrupted ? EXIT.interrupted : exitCodeOfRuns(results));
  const untested = code === EXIT.valid ? finished.filter(isUntested) : [];
  for (const { resolved } of untested)
    terminal.err(terminal.paintErr.yellow(`? unknown: ${inQuotes(resolved.spec.workload)} was not tested`));
  return untested.length > 0 ? EXIT.unknown : code;
}

function wantsCiReports({ known, updateKnown, junit, sarif }: CiFlags): boolean {
  const { GITHUB_ACTIONS, GITHUB_STEP_SUMMARY } = process.env;
  return (
    (known ?? updateKnown ?? junit ?? sarif) !== undefined ||
    GITHUB_ACTIONS === 'true' ||
    Boolean(GITHUB_STEP_SUMMARY)
  );
}

function validateModes({ resolved, seeds }: ChosenTest, flags: RunFlags): void {
  if (flags.verifyDeterminism && !isSimulated(resolved.spec.world))
    throw new UsageError(
      `--verify-determinism: the ${resolved.spec.world} world is not deterministic; the sim and virtual worlds are`,
    );
  if (flags.explore) validateExplore(resolved, seeds.length);
}

function validateExplore({ spec }: ResolvedSpec, runs: number): void {
  if (!isSimulated(spec.world))
    throw new UsageError('--explore: needs virtual time; use the sim or virtual world');
  if (runs === 1) throw new UsageError('--explore: specify the maximum number of runs, as in --runs 500');
  if (!canBeExplored(spec))
    throw new UsageError(
      '--explore: this spec describes a single run; remove its "script", "branch" or "steering" setting',
    );
}

/** Warns that `--fail-fast` has no effect if no checker can detect a violation before the final reads. */
function warnOfLateVerdict(resolved: ResolvedSpec, terminal: Terminal): void {
  if (!resolved.spec.failFast || resolved.kind === 'function') return;
  const { workload, workloadOptions } = resolved;
  const checkers = workload.checkers(workloadOptions);
  if (checkers.some((checker) => checker.online !== undefined)) return;
  const names = checkers.map(({ name }) => name).join(' and ');
  terminal.err(
    terminal.paintErr.yellow(
      `--fail-fast ${resolved.servers ? 'stops only for crashes and assertions' : 'has no effect'}: in workload ${workload.name}, ${names} can only check a whole run`,
    ),
  );
}
