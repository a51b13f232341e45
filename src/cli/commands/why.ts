import { dirname, join } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import { counted } from '../../core/text/counts.ts';
import { findCause } from '../../debug/why/find-cause.ts';
import { replay } from '../../debug/why/replay.ts';
import { EXIT, exitCode } from '../../findings/exit-codes.ts';
import { inevitableText } from '../../report/inevitable.ts';
import { commandForRun } from '../../report/record/commands.ts';
import { trailText } from '../../report/trail/trail-text.ts';
import { hasCurrentReads } from '../../run/judging/continuation.ts';
import { writePage } from '../../run/page/write-page.ts';
import { RunBudget } from '../../run/pool/run-budget.ts';
import { expectSearch } from '../../run/snapshots/use.ts';
import { REPORT_FILE, writeInevitability, writeTrail } from '../../store/run-folder.ts';
import { Store } from '../../store/store.ts';
import { readBudget } from '../flags/budget.ts';
import type { WhyFlags } from '../flags/flags.ts';
import { poolOf, snapshotPoolOf } from '../flags/threads.ts';
import { notRepeatedError, vanishedText } from '../reports/earlier-release.ts';
import { warnOfNewerRun } from '../reports/newer-run.ts';
import { jsonOutput } from '../terminal/json-output.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { formatRoughDuration } from '../terminal/time-left.ts';
import { withPool } from '../terminal/with-pool.ts';
import { openSimulated } from './replay/open-spec.ts';

/** Typical number of runs in a search. Used to estimate the remaining time. */
const TYPICAL_RUNS = 20;

/** `momus why`: finds the moment at which the failure of a run became inevitable. Returns the exit code of its verdict. */
export async function why(run: string, flags: WhyFlags, terminal: Terminal): Promise<number> {
  const { momus, out, paint } = terminal;
  const time = readBudget(flags.budget);
  expectSearch();
  const store = new Store(flags.store);
  const { resolved, recorded, recordedBy, isTrial } = await openSimulated(run, store);
  if (isTrial)
    throw new UsageError(
      `${run}: is a trial of --interleave, which names the call that causes the failure; its report lists the calls in order`,
    );
  warnOfNewerRun(store, run, terminal);
  const replayed = await replay(resolved, recorded);
  const { outcome, history, readyAt, needsWholeRun, turns, repeats, isFromSnapshot } = replayed;
  const replayCommand = commandForRun('replay', { momus, run, store: store.named });
  if (!repeats && recordedBy !== undefined) throw notRepeatedError(run, recordedBy, recorded!);
  if (!repeats)
    throw new UsageError(
      `${run}: does not replay, so its cause cannot be analysed: the program has changed since the run, or isn't deterministic; ${replayCommand} shows the difference`,
    );
  if (outcome.valid !== false)
    throw new UsageError(
      `${run}: ${outcome.valid === true ? 'is valid' : 'has no verdict'}, so there is no failure${recorded ? '' : vanishedText(recordedBy, replayCommand)}`,
    );

  const folder = recorded && dirname(recorded.specFile);
  const trail = replayed.trail();
  if (trail !== undefined) writeTrail(folder!, trail);

  const readsAreCurrent = resolved.kind === 'system' && hasCurrentReads(resolved);
  const pool = (isFromSnapshot ? snapshotPoolOf : poolOf)(flags.threads);
  const budget = new RunBudget(time);
  const progress = () => {
    const done = pool.runsDone;
    const timeLeft = budget.estimate(done, Math.max(TYPICAL_RUNS - done, pool.threads));
    return `${counted(done, 'branch')} tried, ${done === 0 ? 'at most' : 'about'} ${formatRoughDuration(timeLeft)} left`;
  };
  const { result, interrupted } = await withPool(pool, progress, terminal, () =>
    findCause(outcome, history, turns, {
      pool,
      budget,
      readyAt,
      needsWholeRun,
      readsAreCurrent,
      culprit: trail?.culprit,
    }),
  );
  const isPartial = interrupted || (budget.affords(result.runs) === 0 && result.removal === undefined);
  const inevitability = { ...result, ...(isPartial && { isPartial, runs: pool.runsDone }) };

  // A partial result must not replace a stored complete result.
  if (folder !== undefined && (!isPartial || recorded?.why === undefined || recorded.why.isPartial))
    writeInevitability(folder, inevitability);
  if (flags.json) out(jsonOutput({ run, ...inevitability, ...(trail && { trail }) }));
  else {
    const tried = `  ${paint.dim(`${counted(inevitability.runs, 'branch')} tried`)}`;
    out(
      [inevitableText(inevitability, terminal), ...(trail ? [trailText(trail, terminal)] : []), tried].join(
        '\n\n',
      ),
    );
  }
  if (interrupted) return EXIT.interrupted;
  if (folder !== undefined && flags.report) {
    const file = join(folder, REPORT_FILE);
    const problem = await writePage({ file, momus, runs: [{ folder }] });
    if (problem !== undefined) terminal.err(terminal.paintErr.yellow(`no report: ${problem}`));
    else if (!flags.json) out(`  ${paint.dim('report')}  ${file}`);
  }
  return exitCode(outcome.valid);
}
