import { anomalyKinds } from '../../../core/spec/outcome.ts';
import { isSimulated } from '../../../core/world/world.ts';
import { sanitizeName } from '../../../report/layout.ts';
import { describeError } from '../../../run/perform/describe-error.ts';
import { RunPool } from '../../../run/pool/run-pool.ts';
import type { RunResult } from '../../../run/pool/run-task.ts';
import { recheck } from '../../../run/regress/recheck.ts';
import { isCrashState } from '../../../run/regress/saved-crash.ts';
import { Driver } from '../../../run/search/driver.ts';
import { pastFailureOf } from '../../../run/stored-runs/past-failure-of.ts';
import { Store } from '../../../store/store.ts';
import { EXIT } from '../../exit-codes.ts';
import type { ReplayFlags } from '../../flags/flags.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { openRunOrFile } from './open-spec.ts';

/** Exit code with which `git bisect run` skips a commit. */
const SKIP = 125;

/**
 * `momus replay --bisect`: tests whether this commit has the bug, with the exit codes of `git bisect run`. The code is 0
 * without the bug and 1 with it. It is 125 (skip) if the verdict is unknown, the run crashes, or the system fails to
 * load or respond. The recorded history is not compared, since it differs between commits.
 */
export async function bisect(run: string, flags: ReplayFlags, terminal: Terminal): Promise<number> {
  // Run in a worker thread, so that a commit with an infinite loop in an actor can be stopped and skipped.
  const pool = new RunPool({ threads: 1 });
  try {
    const store = new Store(flags.store);
    const { resolved, recorded, past } = await openRunOrFile(run, store);
    const { spec } = resolved;
    const result = await pool.runOne(spec);
    const mayHaveMoved = result.state === 'judged' && (result.outcome.valid === true || isCrashState(spec));
    if (!mayHaveMoved || !isSimulated(spec.world)) return verdictOf(run, result, terminal);
    const failure = recorded === undefined ? past : await pastFailureOf(recorded);
    const moved = await recheck(resolved, failure, {
      driver: new Driver(pool),
      store: store.folder,
      runs: 0,
    });
    if (moved.doubt === undefined) return verdictOf(run, moved.result ?? result, terminal);
    terminal.out(`? ${run}: skipped: ${moved.doubt}`);
    return SKIP;
  } catch (error) {
    terminal.out(`? ${run}: skipped: ${describeError(error)}`);
    return SKIP;
  } finally {
    await pool.close();
  }
}

/** Prints whether the run has the bug, and returns the exit code. */
function verdictOf(run: string, result: RunResult, { out }: Terminal): number {
  const skip = (reason: string): number => {
    out(`? ${run}: skipped: ${reason}`);
    return SKIP;
  };
  if (result.state === 'crashed') return skip(`crashed: ${result.error}`);
  if (result.state !== 'judged') return skip('stopped');
  const { valid, verdicts, counts } = result.outcome;
  if (valid === 'unknown') {
    const reasons = verdicts.flatMap(({ reason }) => (reason === undefined ? [] : [reason]));
    return skip(['unknown', ...reasons].join(': '));
  }
  // A program that only crashes gives no evidence about the bug.
  const onlyCrashed = counts.ok === 0 && anomalyKinds({ verdicts }).every((kind) => kind === 'crashed');
  if (onlyCrashed) return skip('no operation ever succeeded');
  const [first] = verdicts.flatMap((verdict) => verdict.anomalies);
  out(first === undefined ? `✓ ${run}: valid` : `✗ ${run}: ${sanitizeName(first.kind)}: ${first.message}`);
  return valid ? EXIT.valid : EXIT.invalid;
}
