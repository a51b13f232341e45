import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isAimedAtCall } from '../../core/faults/aim.ts';
import { formatSpec, isSameSpec } from '../../core/spec/file/format.ts';
import type { FailureRate, PastFailure } from '../../core/spec/past-failure.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { grouped } from '../../core/text/counts.ts';
import { isSimulated } from '../../core/world/world.ts';
import { runJudgedInThread } from '../../run/judging/judge-in-thread.ts';
import { locateFailure } from '../../run/regress/recheck.ts';
import { isCrashState } from '../../run/regress/saved-crash.ts';
import { pastFailureOf } from '../../run/stored-runs/past-failure-of.ts';
import { lastBranchOf } from '../../run/stored-runs/positions.ts';
import { shrunkFileOf } from '../../run/stored-runs/shrunk-spec.ts';
import { isFile } from '../../store/plain-file.ts';
import { openRun } from '../../store/recorded-run.ts';
import { Store } from '../../store/store.ts';
import { withStoreErrors } from '../../store/store-error.ts';
import { EXIT } from '../exit-codes.ts';
import type { SaveFlags } from '../flags/flags.ts';
import { poolOf } from '../flags/threads.ts';
import { confirmationOf } from '../reports/confirmation.ts';
import { warnOfNewerRun } from '../reports/newer-run.ts';
import { jsonOutput } from '../terminal/json-output.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { type ExtraRuns, extraRunLimits, performConfirmationRuns } from './replay/confirm.ts';
import { openSaved } from './replay/open-spec.ts';

/** `momus save`: writes a run's spec and its failure rate to a directory of regression tests. Returns the exit code. */
export async function save(run: string, dir: string, flags: SaveFlags, terminal: Terminal): Promise<number> {
  const recorded = isFile(run) ? undefined : openRun(new Store(flags.store).find(run));
  const shrunk = recorded && shrunkFileOf(recorded);
  const { resolved, past: pastFromFile } = await openSaved(shrunk ?? recorded?.specFile ?? run);
  const known = recorded === undefined || shrunk !== undefined ? pastFromFile : await pastFailureOf(recorded);
  const past = await withPositions(resolved, known);
  if (isSimulated(resolved.spec.world)) warnOfNewerRun(new Store(flags.store), run, terminal);
  const extraRuns = extraRunLimits(flags, resolved);
  const name = isFile(run) ? basename(run).replace(/\.ya?ml$/, '') : basename(run);
  const { file, isNew } = withStoreErrors(dir, () => {
    mkdirSync(dir, { recursive: true });
    return chooseFile(dir, name, formatSpec(resolved.spec, { anomalies: past.anomalies }));
  });
  const write = (rate: FailureRate | undefined) =>
    withStoreErrors(dir, () => writeFileSync(file, formatSpec(resolved.spec, { ...past, rate })));
  // Save the test before measuring its failure rate, because the user may kill the slow measurement.
  if (isNew) write(past.rate);
  // Each extra run of a trial is a whole search, and its fix is judged by a complete plan instead of a rate.
  const needsRate = resolved.spec.trial === undefined || (flags.runs ?? flags.budget) !== undefined;
  const measured =
    isNew && needsRate && extraRuns.most > 0 ? await measure(resolved, past, extraRuns, terminal) : undefined;
  const isStopped = measured?.interrupted === true;
  const usesMeasurement =
    measured !== undefined && (!isStopped || measured.rate.runs > (past.rate?.runs ?? 0));
  const rate = usesMeasurement ? measured.rate : past.rate;
  if (usesMeasurement) write(rate);
  const code = isStopped ? EXIT.interrupted : EXIT.valid;
  if (flags.json) {
    terminal.out(
      jsonOutput({ file, isNew, isShrunk: shrunk !== undefined, anomalies: past.anomalies, rate }),
    );
    return code;
  }
  terminal.out(isNew ? `saved in ${file}` : `already saved in ${file}`);
  if (shrunk !== undefined)
    terminal.out(`  ${terminal.paint.dim('it is the test that momus shrink found for this run')}`);
  if (isNew && needsRate && past.anomalies.length > 0)
    terminal.out(`  ${terminal.paint.dim(rateText(rate))}`);
  return code;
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

/** Picks the file for a test: the first of `name.yaml`, `name-2.yaml` ... that is unused or already holds the same test. */
function chooseFile(
  dir: string,
  name: string,
  text: string,
): { readonly file: string; readonly isNew: boolean } {
  for (let n = 1; ; n++) {
    const file = join(dir, `${n === 1 ? name : `${name}-${n}`}.yaml`);
    if (!existsSync(file)) return { file, isNew: true };
    if (isSameSpec(readFileSync(file, 'utf8'), text)) return { file, isNew: false };
  }
}

/** Measures how often the system under test fails now. Returns undefined if it no longer fails or the run cannot be replayed. */
async function measure(
  resolved: ResolvedSpec,
  past: PastFailure,
  extraRuns: ExtraRuns,
  terminal: Terminal,
): Promise<{ readonly rate: FailureRate; readonly interrupted: boolean } | undefined> {
  if (past.anomalies.length === 0 || !isSimulated(resolved.spec.world)) return undefined;
  if ((await runJudgedInThread(resolved)).outcome.valid !== false) return undefined;
  // With `brought`, nothing is stored: a failed run returns its history in its result.
  const storage = { store: '', keep: 'brought' } as const;
  const { results, interrupted } = await performConfirmationRuns(
    resolved,
    past,
    extraRuns,
    storage,
    terminal,
  );
  const { failed, runs } = confirmationOf(results, undefined);
  return { rate: { failed, runs }, interrupted };
}

function rateText(rate: FailureRate | undefined): string {
  return rate === undefined
    ? 'how often it fails under other seeds was not measured'
    : `it fails in ${grouped(rate.failed)} of ${grouped(rate.runs)} runs under other seeds`;
}
