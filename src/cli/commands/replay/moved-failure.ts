import type { PastFailure } from '../../../core/spec/past-failure.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import { formatRunVerdicts } from '../../../report/judged-run.ts';
import { wrap } from '../../../report/layout.ts';
import { recordOf } from '../../../report/record/record.ts';
import { Driver } from '../../../search/driver.ts';
import { recheck } from '../../../search/regress/recheck.ts';
import type { Store } from '../../../store/store.ts';
import { poolOf } from '../../flags/threads.ts';
import { exitCodeOfRuns } from '../../reports/run-results.ts';
import { interruptible } from '../../terminal/interrupt.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { replayOf } from './replay-of.ts';

/** The result of looking for a failure whose crash point, call or branch has moved. */
export interface MovedFailure {
  readonly text: string;
  /** The exit code. */
  readonly code: number;
  readonly json: { readonly valid: boolean | 'unknown'; readonly reason?: string; readonly replay?: string };
}

/** Returns undefined if the pass of the replay stands. `runs` is the number of other seeds that have passed. */
export async function findMovedFailure(
  resolved: ResolvedSpec,
  past: PastFailure,
  { runs, store, terminal }: { readonly runs: number; readonly store: Store; readonly terminal: Terminal },
): Promise<MovedFailure | undefined> {
  const { paint, width, momus } = terminal;
  store.prepare();
  const pool = poolOf(undefined);
  const searched = await interruptible(
    () => pool.stop(),
    terminal,
    () => recheck(resolved, past, { driver: new Driver(pool), store: store.folder, runs }),
  ).finally(() => pool.close());
  const unknown = (reason: string, code: number): MovedFailure => ({
    text: wrap(paint.yellow(`? unknown: ${reason}`), width),
    code,
    json: { valid: 'unknown', reason },
  });
  const { result, doubt } = searched.result;
  if (searched.interrupted || result?.state === 'stopped')
    return unknown('the search for the saved failure was stopped', EXIT.interrupted);
  if (result === undefined) return doubt === undefined ? undefined : unknown(doubt, EXIT.unknown);
  const code = exitCodeOfRuns([result]);
  if (result.state === 'crashed') return unknown(result.error, code);
  const replay = result.run && replayOf(result, resolved, store, terminal);
  const parts = [
    paint.bold('The position of the saved failure may have moved, so Momus searched for it:'),
    formatRunVerdicts(recordOf(result.outcome, result.judged, { momus }), terminal),
    ...(replay ? [`  ${paint.dim('replay')}  ${replay}`] : []),
  ];
  return { text: parts.join('\n\n'), code, json: { valid: result.outcome.valid, ...(replay && { replay }) } };
}
