import { mkdirSync } from 'node:fs';
import { basename } from 'node:path';
import { isAimedAtCall } from '../../core/faults/aim.ts';
import { useRecordedCpu } from '../../core/runtime/cpu-model.ts';
import { formatRegression } from '../../core/spec/file/format.ts';
import { anomalyKinds, type Outcome } from '../../core/spec/outcome.ts';
import type { PastFailure } from '../../core/spec/past-failure.ts';
import { quoted } from '../../core/spec/quoted.ts';
import { recipeFor } from '../../core/spec/recipe.ts';
import { type ResolvedSpec, resolveSpec } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { earlierRelease } from '../../core/world/semantics.ts';
import { isSimulated } from '../../core/world/world.ts';
import { EXIT } from '../../findings/exit-codes.ts';
import { anomaliesIn } from '../../findings/failure.ts';
import { focusedOn, hasBug, symptomFieldsOf } from '../../findings/saved-bug.ts';
import { wrap } from '../../report/layout.ts';
import { commandForRun } from '../../report/record/commands.ts';
import { runJudgedInThread } from '../../run/judging/judge-in-thread.ts';
import { RunBudget } from '../../run/pool/run-budget.ts';
import type { RunPool } from '../../run/pool/run-pool.ts';
import { expectSearch, snapshotUseOf } from '../../run/snapshots/use.ts';
import { lastBranchOf, positionsIn } from '../../run/stored-runs/positions.ts';
import { chooseFile, digestOf } from '../../run/stored-runs/saved-specs.ts';
import { shrunkFileOf } from '../../run/stored-runs/shrunk-spec.ts';
import { registryWith } from '../../run/user-files/registry-with.ts';
import { finishShrinking } from '../../search/regress/finish-shrinking.ts';
import { type MeasureOptions, measureBug } from '../../search/regress/measure.ts';
import { pastFailureOf } from '../../search/regress/past-failure-of.ts';
import { REAL_TIME_SAMPLE } from '../../search/regress/real-time.ts';
import { locateFailure } from '../../search/regress/recheck.ts';
import { isCrashState } from '../../search/regress/saved-crash.ts';
import { recipeRateOf, recipeTestOf } from '../../search/regress/variants.ts';
import { writeAtomically } from '../../store/atomic-write.ts';
import { isFile } from '../../store/plain-file.ts';
import { openRun } from '../../store/recorded-run.ts';
import { Store } from '../../store/store.ts';
import { withStoreErrors } from '../../store/store-error.ts';
import { readBudget } from '../flags/budget.ts';
import type { SaveFlags } from '../flags/flags.ts';
import { poolFor, poolOf } from '../flags/threads.ts';
import { measurementLines } from '../reports/confidence.ts';
import { recordedByText, vanishedText } from '../reports/earlier-release.ts';
import { warnOfNewerRun } from '../reports/newer-run.ts';
import { interruptible } from '../terminal/interrupt.ts';
import { jsonOutput } from '../terminal/json-output.ts';
import { withLiveView } from '../terminal/live-view.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { formatRoughDuration } from '../terminal/time-left.ts';
import { readExtraRuns } from './replay/confirm.ts';
import { openSaved, type SavedTest } from './replay/open-spec.ts';

const DEFAULT_BUDGET = '5m';

/** The contents of a regression file. Its opening comment quotes the first anomaly of `failure`. */
interface Regression extends SavedTest {
  readonly failure?: Pick<Outcome, 'verdicts'> | undefined;
}

/** `momus save`: writes a run to a directory of regression tests, shrinks it, and measures its recipe. Returns the exit code. */
export async function save(run: string, dir: string, flags: SaveFlags, terminal: Terminal): Promise<number> {
  const runs = readExtraRuns(flags.runs);
  const time = runs === undefined ? readBudget(flags.budget ?? DEFAULT_BUDGET) : Number.POSITIVE_INFINITY;
  if (runs === undefined) expectSearch();
  const store = new Store(flags.store);
  const recorded = isFile(run) ? undefined : openRun(store.find(run));
  useRecordedCpu(recorded?.record?.platform?.cpuid);
  const shrunk = recorded && shrunkFileOf(recorded);
  const { resolved, isTrial, past: pastFromFile } = await openSaved(shrunk ?? recorded?.specFile ?? run);
  const known = recorded === undefined || shrunk !== undefined ? pastFromFile : await pastFailureOf(recorded);
  const { spec } = resolved;
  if (isSimulated(spec.world)) warnOfNewerRun(store, run, terminal);
  const newPool = (): RunPool =>
    isSimulated(spec.world)
      ? poolOf(flags.threads, snapshotUseOf(resolved, true) !== undefined)
      : poolFor([spec], flags.threads);
  const name = isFile(run) ? basename(run).replace(/\.ya?ml$/, '') : basename(run);
  const { file, isNew } = withStoreErrors(dir, () => {
    mkdirSync(dir, { recursive: true });
    return chooseFile(dir, name, spec, known, run);
  });
  let saved: Regression = isNew
    ? { resolved, past: await withPositions(resolved, known), failure: shrunk ? undefined : recorded }
    : await openSaved(file);
  const write = (next: Regression): void => {
    saved = next;
    const message = anomaliesIn(focusedOn({ verdicts: next.failure?.verdicts ?? [] }, next.past).verdicts)[0]
      ?.anomaly.message;
    withStoreErrors(dir, () =>
      writeAtomically(file, formatRegression(next.resolved.spec, next.past, message)),
    );
  };
  // Save the test first, because the user may kill the slow steps.
  if (isNew) write(saved);
  const recordedBy = earlierRelease(saved.past.semantics);
  const isOutdated = recordedBy !== undefined && saved.past.anomalies.length > 0;
  const needsRate =
    (isNew || isOutdated || (flags.runs ?? flags.budget) !== undefined) &&
    saved.past.anomalies.length > 0 &&
    !isTrial &&
    hasRate(spec);
  // Remote hosts are used only on request.
  const mayRun = spec.world !== 'running' || (flags.runs ?? flags.budget) !== undefined;
  const { result: stillFails, interrupted } =
    (needsRate || isOutdated) && runs !== 0 && mayRun
      ? await showingProgress({ pool: newPool(), runs, budget: new RunBudget(time) }, terminal, (options) =>
          isSimulated(spec.world)
            ? refine(saved, shrunk === undefined && runs === undefined, options, write)
            : measureInRealTime(saved, options, write),
        )
      : { result: undefined, interrupted: false };

  const { anomalies, rate, source } = saved.past;
  if (flags.json) {
    const isShrunk = (shrunk ?? source) !== undefined;
    terminal.out(jsonOutput({ file, isNew, isShrunk, anomalies, rate, stillFails }));
  } else {
    terminal.out(`${isNew ? 'saved in' : stillFails ? 'updated' : 'already saved in'} ${file}`);
    const lines = [
      ...(shrunk === undefined ? [] : ['it is the test that momus shrink found for this run']),
      ...(stillFails === false ? [noBugText(recordedBy, file, isTrial && !spec.trial, terminal)] : []),
      ...(stillFails && (known.errors?.length ?? 0) > 1
        ? [
            `the run has ${known.errors!.length} different errors; only the failure at the top of the file was shrunk and measured`,
          ]
        : []),
      ...(needsRate && !earlierRelease(saved.past.semantics) ? measurementLines(saved.past) : []),
    ];
    for (const line of lines) terminal.out(terminal.paint.dim(wrap(line, terminal.width, '  ')));
  }
  return interrupted ? EXIT.interrupted : EXIT.valid;
}

/** Crash points and interleavings are searched systematically, so they need no rate. */
function hasRate(spec: TestSpec): boolean {
  return spec.trial === undefined && !isCrashState(spec);
}

function noBugText(
  recordedBy: string | undefined,
  file: string,
  isSearch: boolean | undefined,
  { momus }: Terminal,
): string {
  if (isSearch)
    return `${recordedByText(recordedBy ?? 'Momus 0.5.0')}; ${momus} regress ${quoted(file)} searches its test, so save that finding in its place`;
  const text = 'the run no longer shows its bug';
  if (recordedBy === undefined) return `${text}; measure it on a commit where it does`;
  return `${text}${vanishedText(recordedBy, commandForRun('replay', { momus, run: file }))}`;
}

/**
 * Shrinks and measures a regression, and writes it after each step. The file gets this release's stamp with its new rate. Returns
 * false if its run no longer shows the bug.
 */
async function refine(
  { resolved, past }: SavedTest,
  shrinks: boolean,
  options: MeasureOptions,
  write: (regression: Regression) => void,
): Promise<boolean> {
  const failed = await runJudgedInThread(resolved, { snapshots: snapshotUseOf(resolved, true) && 'none' });
  if (!hasBug(failed.outcome, past)) return false;
  let saved = {
    resolved,
    past: { ...past, ...symptomFieldsOf(focusedOn(failed.outcome, past)) },
    failure: failed.outcome,
  };
  const { semantics } = resolved.spec;
  if (!hasRate(resolved.spec)) {
    write({ ...saved, past: { ...saved.past, semantics } });
    return true;
  }
  const small = shrinks && past.source === undefined && (await finishShrinking(failed, saved.past, options));
  if (small) {
    const outcome = focusedOn(small.run.outcome, saved.past);
    const { spec } = outcome;
    saved = {
      resolved: resolveSpec(spec, await registryWith(spec)),
      past: {
        semantics: past.semantics,
        anomalies: anomalyKinds(outcome),
        ...symptomFieldsOf(outcome),
        ...positionsIn(small.history, spec),
        recipe: recipeFor(spec, recipeTestOf(resolved, past)),
        rate: recipeRateOf(resolved.spec, past),
        cost: past.cost,
        served: past.served,
        afterRestart: past.afterRestart,
        source: digestOf(resolved.spec, past),
      },
      failure: outcome,
    };
    write(saved);
  }
  const measured = await measureBug(saved.resolved, saved.past, options);
  const isCutShort = options.pool.signal.aborted && (measured?.rate?.runs ?? 0) <= (past.rate?.runs ?? 0);
  if (!isCutShort) write({ ...saved, past: { ...saved.past, ...(measured && { ...measured, semantics }) } });
  return true;
}

/** Measures a regression in real time. Returns undefined, and keeps the file, if no run showed the bug. */
async function measureInRealTime(
  saved: Regression,
  options: MeasureOptions,
  write: (regression: Regression) => void,
): Promise<true | undefined> {
  const { resolved, past } = saved;
  const measured = await measureBug(resolved, past, { ...options, runs: options.runs ?? REAL_TIME_SAMPLE });
  if (!measured?.rate?.failed) return undefined;
  write({ ...saved, past: { ...past, rate: measured.rate, semantics: resolved.spec.semantics } });
  return true;
}

/** Runs `body` with a progress line until it ends or is interrupted, and closes the pool. */
function showingProgress<T>(
  options: Omit<MeasureOptions, 'onProgress'>,
  terminal: Terminal,
  body: (options: MeasureOptions) => Promise<T>,
): Promise<{ readonly result: T; readonly interrupted: boolean }> {
  const { pool, budget } = options;
  let step = 'replaying';
  const onProgress = (text: string): void => {
    step = text;
  };
  const line = (): string =>
    Number.isFinite(budget.left) ? `${step}; at most ${formatRoughDuration(budget.left)} left` : step;
  return withLiveView({ line, lines: () => [line()] }, terminal, (err) =>
    interruptible(
      () => pool.stop(),
      { ...terminal, err },
      () => body({ ...options, onProgress }),
    ),
  ).finally(() => pool.close());
}

/** Adds the positions that only another run can name: a crash point, and the calls, sites and branch of an older file. */
async function withPositions({ spec }: ResolvedSpec, past: PastFailure): Promise<PastFailure> {
  const faults = spec.script?.faults ?? past.faults ?? [];
  const isIncomplete = isCrashState(spec)
    ? past.crashPoint === undefined
    : (faults.some(isAimedAtCall) && past.calls === undefined) ||
      (spec.script?.faults.some(({ site }) => site !== undefined) && past.missedSites === undefined) ||
      (lastBranchOf(spec) !== undefined && past.beforeBranch === undefined);
  if (!isIncomplete || !isSimulated(spec.world)) return past;
  const pool = poolOf('1');
  return { ...past, ...(await locateFailure(spec, pool).finally(() => pool.close())) };
}
