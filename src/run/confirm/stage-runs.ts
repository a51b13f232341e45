import { UsageError } from '../../core/errors/usage-error.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { RunPool } from '../pool/run-pool.ts';
import type { JudgedRun } from '../pool/run-task.ts';
import { type Failure, isLike, performOne } from '../shrink/shrink-run.ts';

/** How often a violation of virtual time came in real time, too. */
export interface StagedRuns {
  readonly runs: number;
  /** Runs that broke the same promise. */
  readonly shown: number;
  /** Runs that failed in another way. */
  readonly others: number;
  /** Runs without a verdict, and why the first has none. */
  readonly open: number;
  readonly problem?: string | undefined;
  /** The first run that broke the same promise; else the first that failed. */
  readonly first?: JudgedRun | undefined;
}

/** Performs a test in real time, one run after another, since they would disturb each other. Ends early when the pool is stopped. */
export async function stageRuns(
  spec: TestSpec,
  failure: Failure,
  times: number,
  { pool, onRun }: { readonly pool: RunPool; readonly onRun: (so: StagedRuns) => void },
): Promise<StagedRuns> {
  let so: StagedRuns = { runs: 0, shown: 0, others: 0, open: 0 };
  while (so.runs < times) {
    const result = await performOne(spec, pool);
    if (result === undefined || result.state === 'stopped') break;
    // A fault that can't hit real processes is refused before anything runs, and would be each time.
    if (result.state === 'crashed' && so.runs === 0 && result.blame === 'user')
      throw new UsageError(result.error.split('\n'));
    so = { ...so, runs: so.runs + 1 };
    if (result.state === 'crashed') so = { ...so, open: so.open + 1, problem: so.problem ?? result.error };
    else if (isShownBy(result, failure))
      so = { ...so, shown: so.shown + 1, first: so.shown === 0 ? result : so.first };
    else if (result.outcome.valid === false) so = { ...so, others: so.others + 1, first: so.first ?? result };
    else if (result.outcome.valid === 'unknown')
      so = { ...so, open: so.open + 1, problem: so.problem ?? reasonOf(result) };
    onRun(so);
  }
  return so;
}

function reasonOf({ outcome }: JudgedRun): string | undefined {
  return outcome.verdicts.find(({ reason }) => reason !== undefined)?.reason;
}

function isShownBy({ outcome }: JudgedRun, failure: Failure): boolean {
  return outcome.verdicts.some(
    ({ checker, anomalies }) => checker === failure.checker && anomalies.some((one) => isLike(failure, one)),
  );
}
