import { type PastFailure, runsToConfirm } from '../../../core/spec/past-failure.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { counted, grouped } from '../../../core/text/counts.ts';
import { wrap } from '../../../report/layout.ts';
import { otherRuns, performExtraRunsWithin } from '../../../run/pool/other-runs.ts';
import { RunBudget } from '../../../run/pool/run-budget.ts';
import type { RunResult, SeedRuns } from '../../../run/pool/run-task.ts';
import type { Store } from '../../../store/store.ts';
import { EXIT } from '../../exit-codes.ts';
import { readBudget } from '../../flags/budget.ts';
import { readCount } from '../../flags/read-count.ts';
import { poolOf } from '../../flags/threads.ts';
import { type Confirmation, confirmationOf, confirmationText, doubtOf } from '../../reports/confirmation.ts';
import { blindSpotList, manyRuns } from '../../reports/many-runs.ts';
import { descriptionsOf } from '../../reports/run-descriptions.ts';
import { worst } from '../../reports/run-results.ts';
import { interruptible } from '../../terminal/interrupt.ts';
import { withProgress } from '../../terminal/progress.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** How many other runs `--runs` asks for; 0 for none. */
export function otherRunsAsked(runs: string | undefined, { spec }: ResolvedSpec): number {
  if (runs === undefined) return runsToConfirm(spec);
  return runs === '0' ? 0 : readCount(runs, '--runs');
}

/** Limits on the extra runs: at most `most`, and only as many as fit into `time` (ms), if given. */
export interface ExtraRuns {
  readonly most: number;
  readonly time?: number | undefined;
}

const DEFAULT_BUDGET = '2m';
/** Maximum number of runs under a time budget, because all results stay in memory. */
const MAX_WITHIN_BUDGET = 10_000;

/** The extra runs that `--runs` and `--budget` ask for. */
export function extraRunsAsked(
  { runs, budget }: { readonly runs?: string | undefined; readonly budget?: string | undefined },
  resolved: ResolvedSpec,
): ExtraRuns {
  const most = budget === undefined ? otherRunsAsked(runs, resolved) : MAX_WITHIN_BUDGET;
  return runs === undefined ? { most, time: readBudget(budget ?? DEFAULT_BUDGET) } : { most };
}

/** Reruns a failed run's test with other timing and other faults. `planned` is the number of runs that fit the budget. */
export async function performConfirming(
  { spec }: ResolvedSpec,
  { faults }: PastFailure,
  { most, time }: ExtraRuns,
  kept: Pick<SeedRuns, 'store' | 'keep'>,
  terminal: Terminal,
): Promise<{ readonly results: RunResult[]; readonly planned: number; readonly interrupted: boolean }> {
  const pool = poolOf(undefined);
  const progress = { total: most, unit: 'runs', done: () => pool.runsDone };
  const limit = { most, budget: time === undefined ? undefined : new RunBudget(time) };
  const onPlan = (runs: number) => {
    progress.total = runs;
  };
  const perform = () =>
    performExtraRunsWithin((runs) => otherRuns(spec, faults, runs), limit, pool, kept, onPlan);
  const { result, interrupted } = await interruptible(
    () => pool.stop(),
    terminal,
    () => withProgress(progress, terminal, perform),
  );
  await pool.close();
  return { results: result, planned: progress.total, interrupted };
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
  const kept = { store: store.folder, keep: 'failures' } as const;
  const {
    results,
    planned: runs,
    interrupted,
  } = await performConfirming(resolved, past, extra, kept, terminal);
  const { paint, width } = terminal;
  const found = confirmationOf(results, past.rate);
  // The replay itself has passed.
  const confirmation = { ...found, runs: found.runs + 1 };
  const { failed, open } = confirmation;
  const isStopped = found.runs < runs;
  const which = isStopped
    ? `its own seed and ${grouped(found.runs)} of ${counted(runs, 'other')}, then it was stopped`
    : kindsOf(resolved, past, runs);
  const doubt = doubtOf(confirmation);
  const descriptions = descriptionsOf(resolved, store, terminal);
  const parts = [
    failed + open > 0 ? manyRuns(results, runs, descriptions, terminal) : blindSpotList(results, terminal),
    `${markOf(confirmation, isStopped, terminal)} ${paint.bold(confirmationText(confirmation))}\n  ${paint.dim(which)}`,
    doubt === undefined ? '' : wrap(paint.yellow(`! ${doubt}`), width),
  ];
  const text = parts.filter((part) => part !== '').join('\n\n');
  return { confirmation, results, text, code: interrupted ? EXIT.interrupted : worst(results) };
}

function markOf({ failed, open }: Confirmation, isStopped: boolean, { paint }: Terminal): string {
  if (failed > 0) return paint.red('✗');
  if (isStopped) return paint.yellow('-');
  return open > 0 ? paint.yellow('?') : paint.green('✓');
}

/** Describes the runs that were made: how many with the recorded faults, how many with others. */
function kindsOf({ spec }: ResolvedSpec, { faults }: PastFailure, runs: number): string {
  const [first, second] = otherRuns(spec, faults, runs).map(({ seeds }) => seeds.length);
  return second === undefined
    ? `its own seed and ${counted(runs, 'other')}`
    : `its own seed, ${first} with the recorded faults under other seeds, ${second} with other faults`;
}
