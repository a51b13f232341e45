import { type PastFailure, runsToConfirm } from '../../../core/spec/past-failure.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { counted, grouped } from '../../../core/text/counts.ts';
import { wrap } from '../../../report/layout.ts';
import { otherRuns, performOthers } from '../../../run/pool/other-runs.ts';
import type { RunResult, SeedRuns } from '../../../run/pool/run-task.ts';
import type { Store } from '../../../store/store.ts';
import { EXIT } from '../../exit-codes.ts';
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

/** Performs the test of a failed run under other timing and other faults, as often as it is asked for. */
export async function performConfirming(
  { spec }: ResolvedSpec,
  { faults }: PastFailure,
  runs: number,
  kept: Pick<SeedRuns, 'store' | 'keep'>,
  terminal: Terminal,
): Promise<{ readonly results: RunResult[]; readonly interrupted: boolean }> {
  const pool = poolOf(undefined);
  const progress = { total: runs, unit: 'runs', done: () => pool.runsDone };
  const perform = () => performOthers(otherRuns(spec, faults, runs), pool, kept);
  const { result, interrupted } = await interruptible(
    () => pool.stop(),
    terminal,
    () => withProgress(progress, terminal, perform),
  );
  await pool.close();
  return { results: result, interrupted };
}

/** Result of running a changed program under other seeds. */
export interface ConfirmedFix {
  readonly confirmation: Confirmation;
  readonly text: string;
  /** The exit code. */
  readonly code: number;
}

/** Runs the test of a failed run, which passes by now, under other seeds, since a single pass doesn't prove a fix. */
export async function confirmFix(
  resolved: ResolvedSpec,
  past: PastFailure,
  { runs, store, terminal }: { readonly runs: number; readonly store: Store; readonly terminal: Terminal },
): Promise<ConfirmedFix> {
  store.prepare();
  const kept = { store: store.folder, keep: 'failures' } as const;
  const { results, interrupted } = await performConfirming(resolved, past, runs, kept, terminal);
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
  return { confirmation, text, code: interrupted ? EXIT.interrupted : worst(results) };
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
