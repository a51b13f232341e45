import { UsageError } from '../../core/errors/usage-error.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { anomaliesShowing, type Failure } from '../../findings/failure.ts';
import type { RunPool } from '../../run/pool/run-pool.ts';
import type { JudgedRun } from '../../run/pool/run-task.ts';

/** How often a violation found in virtual time reproduced in real time. */
export interface StagedRuns {
  readonly runs: number;
  /** Runs that violated the same guarantee. */
  readonly shown: number;
  /** Runs that failed in another way. */
  readonly others: number;
  /** Runs without a verdict. `problem` is the reason for the first of them. */
  readonly open: number;
  readonly problem?: string | undefined;
  /** The first run that violated the same guarantee, or else the first that failed. */
  readonly first?: JudgedRun | undefined;
}

/** Runs a test repeatedly in real time, one run at a time to avoid interference. Ends early if the pool is stopped. */
export async function stageRuns(
  spec: TestSpec,
  failure: Failure,
  times: number,
  { pool, onRun }: { readonly pool: RunPool; readonly onRun: (tally: StagedRuns) => void },
): Promise<StagedRuns> {
  let tally: StagedRuns = { runs: 0, shown: 0, others: 0, open: 0 };
  while (tally.runs < times) {
    const result = await pool.runOne(spec, { bringsLogs: true });
    if (result.state === 'stopped') break;
    // A fault that real processes do not support is rejected before the run starts, so every run would fail alike.
    if (result.state === 'crashed' && tally.runs === 0 && result.blame === 'user')
      throw new UsageError(result.error.split('\n'));
    tally = { ...tally, runs: tally.runs + 1 };
    if (result.state === 'crashed')
      tally = { ...tally, open: tally.open + 1, problem: tally.problem ?? result.error };
    else if (anomaliesShowing(failure, result.outcome.verdicts).length > 0)
      tally = { ...tally, shown: tally.shown + 1, first: tally.shown === 0 ? result : tally.first };
    else if (result.outcome.valid === false)
      tally = { ...tally, others: tally.others + 1, first: tally.first ?? result };
    else if (result.outcome.valid === 'unknown')
      tally = { ...tally, open: tally.open + 1, problem: tally.problem ?? reasonOf(result) };
    onRun(tally);
  }
  return tally;
}

function reasonOf({ outcome }: JudgedRun): string | undefined {
  return outcome.verdicts.find(({ reason }) => reason !== undefined)?.reason;
}
