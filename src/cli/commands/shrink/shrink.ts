import { basename } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { anomalyKinds } from '../../../core/spec/outcome.ts';
import { resolveSpec } from '../../../core/spec/resolve.ts';
import { isFunctionTest, type TestSpec } from '../../../core/spec/test-spec.ts';
import { counted } from '../../../core/text/counts.ts';
import { isSimulated } from '../../../core/world/world.ts';
import { courseOf } from '../../../report/course.ts';
import { judgedRun } from '../../../report/judged-run.ts';
import { table } from '../../../report/layout.ts';
import { ofRun } from '../../../report/record/commands.ts';
import { judgedOf } from '../../../report/record/judged.ts';
import { recordOf } from '../../../report/record/record.ts';
import { runJudgedInThread } from '../../../run/judging/judge-in-thread.ts';
import type { PageRun } from '../../../run/page/page-task.ts';
import { RunBudget } from '../../../run/pool/run-budget.ts';
import type { RunPool } from '../../../run/pool/run-pool.ts';
import { shrinkFunctionTest } from '../../../run/shrink/shrink-function-test.ts';
import { type ConfirmedRun, shrinkRun } from '../../../run/shrink/shrink-run.ts';
import { expectSearch, snapshotUseOf } from '../../../run/snapshots/use.ts';
import { registryWith } from '../../../run/user-files/registry-with.ts';
import { Store } from '../../../store/store.ts';
import { withProjectAsItIs } from '../../../worlds/hosts/worker-process/run-in-worker.ts';
import { EXIT, exitCode } from '../../exit-codes.ts';
import { readBudget } from '../../flags/budget.ts';
import type { ShrinkFlags } from '../../flags/flags.ts';
import { poolOf } from '../../flags/threads.ts';
import { reportFile } from '../../reports/report-file.ts';
import { reportPage } from '../../reports/report-page.ts';
import { interruptible } from '../../terminal/interrupt.ts';
import { jsonOutput } from '../../terminal/json-output.ts';
import { withLiveView } from '../../terminal/live-view.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { roughly } from '../../terminal/time-left.ts';
import { openRunOrFile } from '../replay/open-spec.ts';
import { type ReplayedFailure, replayedFailure, type StoredFailure, storedFailure } from './failed-run.ts';
import { functionRow, headerOf, type Row, rowInWords, scriptedRow, sizeOf } from './sizes.ts';
import { SmallestFile } from './smallest-file.ts';

/** `momus shrink`: finds and writes the smallest test that fails as a run did. Returns the exit code of its verdict. */
export async function shrink(run: string, flags: ShrinkFlags, terminal: Terminal): Promise<number> {
  const { momus, paint, out } = terminal;
  const time = readBudget(flags.budget);
  expectSearch();
  const { resolved, recorded } = await openRunOrFile(run, new Store(flags.store));
  if (!isSimulated(resolved.spec.world))
    throw new UsageError(
      `${run}: runs of the ${resolved.spec.world} world can't be shrunk, since they are not deterministic`,
    );
  const file = flags.to ?? `${basename(run).replace(/\.ya?ml$/, '')}-small.yaml`;
  const smallest = new SmallestFile(file, flags.to !== undefined, momus);
  const page = flags.report && reportFile(flags.report, file.replace(/(\.ya?ml)?$/, '.html'));
  // This thread owns the workers that hold the snapshots, so the final run gets a warm worker.
  const snapshots = snapshotUseOf(resolved, true) && 'none';
  const pool = poolOf(flags.threads, snapshots !== undefined);
  const failed =
    (await storedFailure(run, resolved, recorded, pool)) ?? (await replayedFailure(run, resolved));
  const search = await searchWatched(failed, { pool, smallest, time }, terminal).finally(() => pool.close());
  const { spec, runs, rows, interrupted, isLate } = search;
  const again = resolveSpec(spec, await registryWith(spec));
  const { outcome: found, history: shown } =
    search.confirmed ?? (await runJudgedInThread(again, { snapshots }));
  smallest.keep(spec, anomalyKinds(found), !interrupted && !isLate);
  const replay = ofRun('replay', { momus, run: file });
  const record = recordOf(found, judgedOf(found.verdicts, shown), { momus, replay });
  if (flags.json) {
    out(jsonOutput({ file, tried: runs, ...record }));
  } else {
    out(`${table(rows.map((cells, i) => (i === 0 ? cells.map((cell) => paint.dim(cell)) : cells)))}\n`);
    out(`${judgedRun(record, terminal)}\n`);
    const course = isFunctionTest(spec) ? courseOf(shown, terminal, '  ') : '';
    if (course !== '') out(`${course}\n`);
    out(`  ${paint.dim(`${counted(runs, 'run')} tried`)} · ${paint.dim('written to')} ${file}`);
    out(`  ${paint.dim('replay')}  ${replay}`);
    if (isLate)
      out(`  ${paint.yellow(`the budget of ${flags.budget} is spent, so a smaller test may exist`)}`);
    if (interrupted || isLate) out(`  ${paint.dim('resume')}  ${smallest.goOn}`);
  }
  if (interrupted) return EXIT.interrupted;
  if (page !== undefined) await reportPage(page, withAndWithout(spec), flags, terminal);
  return exitCode(found.valid);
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
  /** Whether the budget ended it. */
  readonly isLate: boolean;
}

/** Runs the search with a progress display, and saves each smaller test as it is found. */
async function searchWatched(
  failed: ReplayedFailure | StoredFailure,
  {
    pool,
    smallest,
    time,
  }: { readonly pool: RunPool; readonly smallest: SmallestFile; readonly time: number },
  terminal: Terminal,
): Promise<Search> {
  const { paintErr } = terminal;
  const header = headerOf(failed.outcome.spec);
  const rows = [header];
  let now = '';
  const budget = new RunBudget(time);
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    void pool.stop();
  }, time);
  const progress = () => `${counted(pool.runsDone, 'run')} tried${now}; at most ${roughly(budget.left)} left`;
  const onSmaller = (spec: TestSpec, kind: string) => {
    smallest.keep(spec, [kind], false);
    now = `, the smallest test so far has ${sizeOf(spec)}: ${smallest.file}`;
  };
  const view = { lines: () => [progress()], line: progress };
  const search = (say: (line: string) => void) => {
    const add = (row: Row) => {
      rows.push(row);
      say(paintErr.dim(rowInWords(header, row)));
    };
    const watched = { pool, onSmaller };
    if ('replay' in failed || !isFunctionTest(failed.outcome.spec)) {
      const { outcome, history, ...known } = failed;
      return shrinkRun(outcome, history, {
        ...known,
        ...watched,
        onStep: (...step) => add(scriptedRow(...step)),
      });
    }
    const { outcome, faults = [] } = failed;
    return shrinkFunctionTest(outcome, faults, {
      ...watched,
      onStep: (...step) => add(functionRow(...step)),
    });
  };
  try {
    const { result, interrupted } = await withLiveView(view, terminal, (say) =>
      interruptible(
        () => pool.stop(),
        { ...terminal, err: say },
        () => withProjectAsItIs<Smallest>(() => search(say)),
      ),
    );
    return { ...result, rows, interrupted, isLate };
  } catch (error) {
    if (smallest.isWritten) terminal.err(`the smallest test so far is saved; to continue: ${smallest.goOn}`);
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

/** The test and, for comparison, the same test without its last fault. That one usually passes, as the test is minimal. */
function withAndWithout(spec: TestSpec): PageRun[] {
  const { faults = [] } = spec.script ?? {};
  if (faults.length === 0) return [{ spec, title: 'the smallest test' }];
  const without = { ...spec, script: { ...spec.script, faults: faults.slice(0, -1) } };
  return [
    { spec, title: 'the smallest test' },
    { spec: without, title: 'without its last fault' },
  ];
}
