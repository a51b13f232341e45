import { basename } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { formatSpec } from '../../../core/spec/file/format.ts';
import { anomalyKinds } from '../../../core/spec/outcome.ts';
import { recipeFor } from '../../../core/spec/recipe.ts';
import { resolveSpec } from '../../../core/spec/resolve.ts';
import { isFunctionTest, type TestSpec } from '../../../core/spec/test-spec.ts';
import { counted } from '../../../core/text/counts.ts';
import { isSimulated } from '../../../core/world/world.ts';
import { EXIT, exitCode } from '../../../findings/exit-codes.ts';
import { symptomFieldsOf } from '../../../findings/saved-bug.ts';
import { formatRunVerdicts } from '../../../report/judged-run.ts';
import { table } from '../../../report/layout.ts';
import { commandForRun } from '../../../report/record/commands.ts';
import { summarizeVerdicts } from '../../../report/record/judged.ts';
import { recordOf } from '../../../report/record/record.ts';
import { timelineText } from '../../../report/timeline-text.ts';
import { runJudgedInThread } from '../../../run/judging/judge-in-thread.ts';
import type { PageRun } from '../../../run/page/page-task.ts';
import { RunBudget } from '../../../run/pool/run-budget.ts';
import type { RunPool } from '../../../run/pool/run-pool.ts';
import { expectSearch, snapshotUseOf } from '../../../run/snapshots/use.ts';
import { positionsIn } from '../../../run/stored-runs/positions.ts';
import { keepShrunk } from '../../../run/stored-runs/shrunk-spec.ts';
import { registryWith } from '../../../run/user-files/registry-with.ts';
import { storedRecipeOf } from '../../../search/regress/past-failure-of.ts';
import { recipeTestOf } from '../../../search/regress/variants.ts';
import { shrinkFunctionTest } from '../../../search/shrink/shrink-function-test.ts';
import { type ConfirmedRun, shrinkRun } from '../../../search/shrink/shrink-run.ts';
import { Store } from '../../../store/store.ts';
import { withProjectAsItIs } from '../../../worlds/hosts/worker-process/run-in-worker.ts';
import { readBudget } from '../../flags/budget.ts';
import type { ShrinkFlags } from '../../flags/flags.ts';
import { poolOf } from '../../flags/threads.ts';
import { vanishedText } from '../../reports/earlier-release.ts';
import { reportFile } from '../../reports/report-file.ts';
import { reportPage } from '../../reports/report-page.ts';
import { interruptible } from '../../terminal/interrupt.ts';
import { jsonOutput } from '../../terminal/json-output.ts';
import { withLiveView } from '../../terminal/live-view.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { formatRoughDuration } from '../../terminal/time-left.ts';
import { openRunOrFile } from '../replay/open-spec.ts';
import { type ReplayedFailure, replayedFailure, type StoredFailure, storedFailure } from './failed-run.ts';
import { requestsText, scriptLinesOf } from './requests.ts';
import { functionRow, headerOf, type Row, rowInWords, scriptedRow, sizeOf } from './sizes.ts';
import { SmallestFile } from './smallest-file.ts';

/** `momus shrink`: finds and writes the smallest test that fails as a run did. Returns the exit code of its verdict. */
export async function shrink(run: string, flags: ShrinkFlags, terminal: Terminal): Promise<number> {
  const { momus, paint, out } = terminal;
  const time = readBudget(flags.budget);
  expectSearch();
  const store = new Store(flags.store);
  const { resolved, recorded, recordedBy, isTrial, past: saved } = await openRunOrFile(run, store);
  if (!isSimulated(resolved.spec.world))
    throw new UsageError(
      `${run}: runs of the ${resolved.spec.world} world can't be shrunk, since they are not deterministic`,
    );
  if (isTrial)
    throw new UsageError(
      `${run}: is a trial of --interleave, which is already minimal; its report lists the calls in order`,
    );
  const file = flags.to ?? `${basename(run).replace(/\.ya?ml$/, '')}-small.yaml`;
  const smallest = new SmallestFile(file, flags.to !== undefined, momus);
  const page = flags.report && reportFile(flags.report, file.replace(/(\.ya?ml)?$/, '.html'));
  // Use the workers of this thread, which hold the snapshots, so that the final run gets a warm worker.
  const snapshots = snapshotUseOf(resolved, true) && 'none';
  const pool = poolOf(flags.threads, snapshots !== undefined);
  const stored = recordedBy === undefined ? await storedFailure(run, resolved, recorded, pool) : undefined;
  const hint =
    (recorded ?? saved).anomalies.length > 0
      ? vanishedText(recordedBy, commandForRun('replay', { momus, run, store: store.named }))
      : '';
  const failed = stored ?? (await replayedFailure(run, resolved, hint));
  const original = recipeTestOf(resolved, {
    recipe: recorded ? await storedRecipeOf(recorded) : saved.recipe,
  });
  const search = await searchWithProgress(failed, { pool, smallest, time, original }, terminal).finally(() =>
    pool.close(),
  );
  const { spec, runs, rows, interrupted, isOverBudget } = search;
  const shrunk = resolveSpec(spec, await registryWith(spec));
  const { outcome, history } = search.confirmed ?? (await runJudgedInThread(shrunk, { snapshots }));
  const past = {
    anomalies: anomalyKinds(outcome),
    ...symptomFieldsOf(outcome),
    recipe: recipeFor(spec, original),
    ...positionsIn(history, spec),
  };
  smallest.keep(spec, past, !interrupted && !isOverBudget);
  if (recorded !== undefined && outcome.valid === false) keepShrunk(recorded, formatSpec(spec, past));
  const replay = commandForRun('replay', { momus, run: file });
  const record = recordOf(outcome, summarizeVerdicts(outcome.verdicts, history), { momus, replay });
  const script = scriptLinesOf(shrunk);
  if (flags.json) {
    out(jsonOutput({ file, tried: runs, ...record, ...(script && { script }) }));
  } else {
    out(`${table(rows.map((cells, i) => (i === 0 ? cells.map((cell) => paint.dim(cell)) : cells)))}\n`);
    out(`${formatRunVerdicts(record, terminal)}\n`);
    if (script !== undefined) out(`${requestsText(script, terminal)}\n`);
    const timeline = isFunctionTest(spec) ? timelineText(history, terminal, '  ') : '';
    if (timeline !== '') out(`${timeline}\n`);
    out(`  ${paint.dim(`${counted(runs, 'run')} tried`)} · ${paint.dim('written to')} ${file}`);
    out(`  ${paint.dim('replay')}  ${replay}`);
    if (isOverBudget)
      out(`  ${paint.yellow(`the budget of ${flags.budget} is spent, so a smaller test may exist`)}`);
    if (interrupted || isOverBudget) out(`  ${paint.dim('resume')}  ${smallest.resumeCommand}`);
  }
  if (interrupted) return EXIT.interrupted;
  if (page !== undefined) await reportPage(page, comparisonRuns(spec), flags, terminal);
  return exitCode(outcome.valid);
}

/** The smallest test, and the number of runs that it took to find it. */
interface Smallest {
  readonly spec: TestSpec;
  readonly runs: number;
  readonly confirmed?: ConfirmedRun | undefined;
}

/** The result of a search. `rows` has a header, and then one row per step. */
interface Search extends Smallest {
  readonly rows: readonly Row[];
  readonly interrupted: boolean;
  /** Whether the time budget ended the search. */
  readonly isOverBudget: boolean;
}

/** Runs the search with a progress display, and saves each smaller test as it is found. */
async function searchWithProgress(
  failed: ReplayedFailure | StoredFailure,
  {
    pool,
    smallest,
    time,
    original,
  }: {
    readonly original: TestSpec;
    readonly pool: RunPool;
    readonly smallest: SmallestFile;
    readonly time: number;
  },
  terminal: Terminal,
): Promise<Search> {
  const { paintErr } = terminal;
  const header = headerOf(failed.outcome.spec);
  const rows = [header];
  let sizeNote = '';
  const budget = new RunBudget(time);
  let isOverBudget = false;
  const timer = setTimeout(() => {
    isOverBudget = true;
    void pool.stop();
  }, time);
  const progress = () =>
    `${counted(pool.runsDone, 'run')} tried${sizeNote}; at most ${formatRoughDuration(budget.left)} left`;
  const onSmaller = (spec: TestSpec, kind: string) => {
    smallest.keep(spec, { anomalies: [kind], recipe: recipeFor(spec, original) }, false);
    sizeNote = `, the smallest test so far has ${sizeOf(spec)}: ${smallest.file}`;
  };
  const view = { lines: () => [progress()], line: progress };
  const search = (printAbove: (line: string) => void) => {
    const add = (row: Row) => {
      rows.push(row);
      printAbove(paintErr.dim(rowInWords(header, row)));
    };
    const searchOptions = { pool, onSmaller };
    if ('replay' in failed || !isFunctionTest(failed.outcome.spec)) {
      const { outcome, history, ...failureFields } = failed;
      return shrinkRun(outcome, history, {
        ...failureFields,
        ...searchOptions,
        onStep: (...step) => add(scriptedRow(...step)),
      });
    }
    const { outcome, faults = [] } = failed;
    return shrinkFunctionTest(outcome, faults, {
      ...searchOptions,
      onStep: (...step) => add(functionRow(...step)),
    });
  };
  try {
    const { result, interrupted } = await withLiveView(view, terminal, (printAbove) =>
      interruptible(
        () => pool.stop(),
        { ...terminal, err: printAbove },
        () => withProjectAsItIs<Smallest>(() => search(printAbove)),
      ),
    );
    return { ...result, rows, interrupted, isOverBudget };
  } catch (error) {
    if (smallest.isWritten)
      terminal.err(`the smallest test so far is saved; to continue: ${smallest.resumeCommand}`);
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Returns the runs for the report: the test, and the same test without its last fault. The second usually passes, since
 * the test is minimal.
 */
function comparisonRuns(spec: TestSpec): PageRun[] {
  const { faults = [] } = spec.script ?? {};
  if (faults.length === 0) return [{ spec, title: 'the smallest test' }];
  const without = { ...spec, script: { ...spec.script, faults: faults.slice(0, -1) } };
  return [
    { spec, title: 'the smallest test' },
    { spec: without, title: 'without its last fault' },
  ];
}
