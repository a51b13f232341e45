import type { History } from '../../../../histories/history.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { Outcome } from '../../../core/spec/outcome.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { runJudgedInThread } from '../../../run/judging/judge-in-thread.ts';
import type { RunPool } from '../../../run/pool/run-pool.ts';
import type { ShrinkRunOptions } from '../../../search/shrink/shrink-run.ts';
import { historyOf } from '../../../search/shrink/trial-runs.ts';
import type { RecordedRun } from '../../../store/recorded-run.ts';
import { isIntactHistory } from '../../../store/recorded-run.ts';

/** A run that has just failed again. */
export type ReplayedFailure = Awaited<ReturnType<typeof runJudgedInThread>>;

/** A failure as it was stored. */
export interface StoredFailure {
  readonly outcome: Pick<Outcome, 'spec' | 'verdicts'>;
  readonly history: History;
  readonly replay: ShrinkRunOptions['replay'];
}

/** Replays the named run. Throws a `UsageError` unless it fails; `hint` ends its message. */
export async function replayedFailure(
  run: string,
  resolved: ResolvedSpec,
  hint = '',
): Promise<ReplayedFailure> {
  const replayed = await runJudgedInThread(resolved);
  requireFailure(run, replayed.outcome, hint);
  return replayed;
}

/**
 * Returns the stored failure of a run of traced servers, or undefined for other runs. Starting from the stored failure
 * avoids a slow replay, which is unnecessary once a shrinking trial shows the same failure. Scripted runs are excluded,
 * because they do not record when their servers were ready.
 */
export async function storedFailure(
  run: string,
  resolved: ResolvedSpec,
  recorded: RecordedRun | undefined,
  pool: RunPool,
): Promise<StoredFailure | undefined> {
  const { kind, spec } = resolved;
  if (kind !== 'system' || spec.world !== 'virtual' || spec.script?.operations !== undefined)
    return undefined;
  if (recorded?.record === undefined || recorded.anomalies.length === 0) return undefined;
  const { verdicts, record } = recorded;
  // If the history is damaged, the caller replays the run to get a new one.
  const history = await recorded.history().catch(() => undefined);
  if (history === undefined || !isIntactHistory(history, record)) return undefined;
  const replay = async () => {
    const result = await pool.runOne(spec);
    if (result.state === 'crashed') return replayedFailure(run, resolved);
    if (result.state !== 'judged') return undefined;
    const { outcome } = result;
    requireFailure(run, outcome);
    if (outcome.fingerprint === record.fingerprint) return undefined;
    return { outcome, history: historyOf({ history: result.history! }) };
  };
  return { outcome: { spec, verdicts }, history, replay };
}

function requireFailure(run: string, { valid }: Outcome, hint = ''): void {
  if (valid !== false)
    throw new UsageError(
      `${run}: ${valid === true ? 'is valid' : 'has no verdict'}, so there is nothing to shrink${hint}`,
    );
}
