import { type PastFailure, runsToConfirm } from '../../../core/spec/past-failure.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { counted, grouped } from '../../../core/text/counts.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import { wrap } from '../../../report/layout.ts';
import { RunBudget } from '../../../run/pool/run-budget.ts';
import type { RunResult, SeedRuns } from '../../../run/pool/run-task.ts';
import { Driver } from '../../../search/driver.ts';
import { otherRuns, performExtraRunsWithin } from '../../../search/regress/other-runs.ts';
import type { Store } from '../../../store/store.ts';
import { readBudget } from '../../flags/budget.ts';
import { readCount } from '../../flags/read-count.ts';
import { poolOf } from '../../flags/threads.ts';
import {
  type Confirmation,
  confirmationOf,
  confirmationText,
  significanceWarning,
} from '../../reports/confirmation.ts';
import { blindSpotList, formatManyRuns } from '../../reports/many-runs.ts';
import { descriptionsOf } from '../../reports/run-descriptions.ts';
import { exitCodeOfRuns } from '../../reports/run-results.ts';
import { interruptible } from '../../terminal/interrupt.ts';
import { progressOf, withProgress } from '../../terminal/progress.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** Returns the number of extra runs that `--runs` requests, which may be 0. */
export function readExtraRuns(runs: string | undefined): number | undefined {
  if (runs === undefined) return undefined;
  return runs === '0' ? 0 : readCount(runs, '--runs');
}

/** Limits on the extra runs: `most` is their maximum number, and `time` an optional budget in ms. */
export interface ExtraRuns {
  readonly most: number;
  readonly time?: number | undefined;
}

const DEFAULT_BUDGET = '2m';
/** Maximum number of runs under a time budget, because all results stay in memory. */
const MAX_WITHIN_BUDGET = 10_000;

/** Returns the limits that `--runs` and `--budget` set on the extra runs. */
export function extraRunLimits(
  { runs, budget }: { readonly runs?: string | undefined; readonly budget?: string | undefined },
  resolved: ResolvedSpec,
): ExtraRuns {
  const most =
    budget === undefined ? (readExtraRuns(runs) ?? runsToConfirm(resolved.spec)) : MAX_WITHIN_BUDGET;
  return runs === undefined ? { most, time: readBudget(budget ?? DEFAULT_BUDGET) } : { most };
}

/** Reruns a failed run's test with other timing and other faults. `planned` is the number of runs that fit the budget. */
export async function performConfirmationRuns(
  { spec }: ResolvedSpec,
  { faults, recipe }: PastFailure,
  { most, time }: ExtraRuns,
  storage: Pick<SeedRuns, 'store' | 'keep'>,
  terminal: Terminal,
): Promise<{ readonly results: RunResult[]; readonly planned: number; readonly interrupted: boolean }> {
  const pool = poolOf(undefined);
  const driver = new Driver(pool);
  let planned = most;
  const limit = { most, budget: time === undefined ? undefined : new RunBudget(time) };
  const onPlan = (runs: number) => {
    planned = runs;
  };
  const perform = () =>
    performExtraRunsWithin((runs) => otherRuns(spec, faults, runs, recipe), limit, driver, storage, onPlan);
  const { result, interrupted } = await interruptible(
    () => pool.stop(),
    terminal,
    () =>
      withProgress(
        progressOf(driver, () => planned),
        terminal,
        perform,
      ),
  );
  await pool.close();
  return { results: result, planned, interrupted };
}

/** Result of running a changed program under other seeds. */
export interface ConfirmedFix {
  readonly confirmation: Confirmation;
  readonly results: readonly RunResult[];
  readonly text: string;
  /** The exit code. */
  readonly code: number;
}

/** Runs a formerly failing test under other seeds, since a single pass does not prove a fix. */
export async function confirmFix(
  resolved: ResolvedSpec,
  past: PastFailure,
  {
    extra,
    store,
    terminal,
  }: { readonly extra: ExtraRuns; readonly store: Store; readonly terminal: Terminal },
): Promise<ConfirmedFix> {
  store.prepare();
  const storage = { store: store.folder, keep: 'failures' } as const;
  const {
    results,
    planned: runs,
    interrupted,
  } = await performConfirmationRuns(resolved, past, extra, storage, terminal);
  const { paint, width } = terminal;
  const extraRuns = confirmationOf(results, past.rate);
  // Count the replay itself, which has passed.
  const confirmation = { ...extraRuns, runs: extraRuns.runs + 1 };
  const { failed, open } = confirmation;
  const isStopped = extraRuns.runs < runs;
  const runsText = isStopped
    ? `its own seed and ${grouped(extraRuns.runs)} of ${counted(runs, 'other')}, then it was stopped`
    : describeRuns(resolved, past, runs);
  const warning = significanceWarning(confirmation);
  const descriptions = descriptionsOf(resolved, store, terminal);
  const parts = [
    failed + open > 0
      ? formatManyRuns(results, runs, descriptions, terminal)
      : blindSpotList(results, terminal),
    `${markOf(confirmation, isStopped, terminal)} ${paint.bold(confirmationText(confirmation))}\n  ${paint.dim(runsText)}`,
    warning === undefined ? '' : wrap(paint.yellow(`! ${warning}`), width),
  ];
  const text = parts.filter((part) => part !== '').join('\n\n');
  return { confirmation, results, text, code: interrupted ? EXIT.interrupted : exitCodeOfRuns(results) };
}

function markOf({ failed, open }: Confirmation, isStopped: boolean, { paint }: Terminal): string {
  if (failed > 0) return paint.red('✗');
  if (isStopped) return paint.yellow('-');
  return open > 0 ? paint.yellow('?') : paint.green('✓');
}

/** Describes the runs that were made: how many used the recorded faults, and how many used other faults. */
function describeRuns({ spec }: ResolvedSpec, { faults, recipe }: PastFailure, runs: number): string {
  const [withRecordedFaults, withOtherFaults] = otherRuns(spec, faults, runs, recipe).map(
    ({ seeds }) => seeds.length,
  );
  return withOtherFaults === undefined
    ? `its own seed and ${counted(runs, 'other')}`
    : `its own seed, ${withRecordedFaults} with the recorded faults under other seeds, ${withOtherFaults} with other faults`;
}
