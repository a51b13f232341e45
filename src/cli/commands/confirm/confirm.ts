import { UsageError } from '../../../core/errors/usage-error.ts';
import { formatDuration, MINUTE, SECOND } from '../../../core/world/nanos.ts';
import { isSimulated } from '../../../core/world/world.ts';
import { type StagedRuns, stageRuns } from '../../../debug/confirm/stage-runs.ts';
import { STAGE, stagedSpec } from '../../../debug/confirm/staged-spec.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import { firstFailureOf } from '../../../findings/failure.ts';
import { commandForRun } from '../../../report/record/commands.ts';
import { runJudgedInThread } from '../../../run/judging/judge-in-thread.ts';
import type { RunPool } from '../../../run/pool/run-pool.ts';
import { Store } from '../../../store/store.ts';
import type { ConfirmFlags } from '../../flags/flags.ts';
import { readCount } from '../../flags/read-count.ts';
import { poolFor } from '../../flags/threads.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { withPool } from '../../terminal/with-pool.ts';
import { openSpec } from '../replay/open-spec.ts';
import { type Failed, progressOf, reportStaged } from './staged.ts';

/** `momus confirm`: reruns a failed run against real processes in real time, and reports how often it fails. Returns the exit code. */
export async function confirm(run: string, flags: ConfirmFlags, terminal: Terminal): Promise<number> {
  const times = readCount(flags.times, '--times');
  const resolved = await openSpec(run, flags.store);
  if (!isSimulated(resolved.spec.world))
    throw new UsageError(`${run}: already ran in real time; momus replay ${run} runs it again`);
  // Create the pool before the slow replay, because creating it may re-execute the whole command as root.
  const pool = flags.script === undefined ? poolFor([{ world: STAGE }], undefined) : undefined;
  const failed = { resolved, ...(await runJudgedInThread(resolved)) };
  const { valid } = failed.outcome;
  if (valid !== false)
    throw new UsageError(
      `${run}: ${valid === true ? 'is valid' : 'has no verdict'}, so there is nothing to confirm`,
    );
  if (pool !== undefined) return confirmInRealTime(run, failed, { times, pool }, flags, terminal);
  const { writeScript } = await import('./write-script.ts');
  return writeScript(run, failed, times, flags, terminal);
}

async function confirmInRealTime(
  run: string,
  { outcome, ...performed }: Failed,
  { times, pool }: { readonly times: number; readonly pool: RunPool },
  flags: ConfirmFlags,
  terminal: Terminal,
): Promise<number> {
  const spec = stagedSpec(outcome.spec, performed);
  warnIfSlow(times, outcome.counts.nanos ?? 0, { run, store: new Store(flags.store).named }, terminal);
  let latestTally: StagedRuns | undefined;
  const progress = () => progressOf(latestTally, times);
  const failure = firstFailureOf(outcome);
  const { result: staged, interrupted } = await withPool(pool, progress, terminal, () =>
    stageRuns(spec, failure, times, { pool, onRun: (tally) => void (latestTally = tally) }),
  );
  reportStaged(run, staged, failure.kind, flags, terminal);
  if (interrupted) return EXIT.interrupted;
  return staged.shown > 0 ? EXIT.invalid : EXIT.unknown;
}

/** The user is warned if all runs together are expected to take at least this long. */
const WARNING_THRESHOLD = 5 * MINUTE;
/** The approximate setup and teardown time of a real-time run. */
const RUN_OVERHEAD = 3 * SECOND;

function warnIfSlow(
  times: number,
  nanos: number,
  location: { readonly run: string; readonly store: string | undefined },
  terminal: Terminal,
): void {
  const total = times * (nanos + RUN_OVERHEAD);
  if (total < WARNING_THRESHOLD) return;
  const { momus, paintErr, err } = terminal;
  const estimate = formatDuration(Math.ceil(total / MINUTE) * MINUTE);
  err(
    paintErr.yellow(
      `in real time this takes at least ${estimate}; ${commandForRun('shrink', { momus, ...location })} finds a shorter run, which can be confirmed instead`,
    ),
  );
}
