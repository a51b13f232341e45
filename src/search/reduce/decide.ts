import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import type { Findings } from '../../findings/findings.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import type { Store } from '../../store/store.ts';
import type { Executor } from '../executor/chunk.ts';
import { performReduction } from './perform-reduction.ts';
import { ReductionQueue } from './reduction-queue.ts';

/** A stored failing run, with its causes. */
export interface StoredFailure {
  readonly line: RunSummary;
  readonly test: ResolvedSpec;
}

export interface DecideOptions {
  readonly store: Store;
  readonly executor: Executor;
  /** Whether the findings will become entries. */
  readonly mustFinish?: boolean | undefined;
  isStopped?(): boolean;
}

const NO_LIMIT = { limit: Number.POSITIVE_INFINITY, elapsed: () => 0, runTime: () => 0 };

/** Makes the replays on which the exit code depends, as a campaign would. With `mustFinish`, it also reduces the new findings. */
export async function decideFailures(
  findings: Findings,
  failures: readonly StoredFailure[],
  { store, executor, mustFinish, isStopped = () => false }: DecideOptions,
): Promise<void> {
  const queue = new ReductionQueue(findings, NO_LIMIT, mustFinish);
  for (const { line, test } of failures)
    queue.offer({ ...line, causes: line.causes?.filter((one) => mustFinish || queue.mayBeKnown(one)) }, test);
  const context = {
    findings,
    queue,
    store,
    executor,
    width: 1,
    isFinal: true,
    isOverdue: () => true,
    isStopped,
  };
  for (let next = queue.take('overdue', 0); next && !isStopped(); next = queue.take('overdue', 0)) {
    const reduction = await performReduction(next, context);
    queue.finish(next);
    if (reduction !== undefined && !isStopped()) findings.record(reduction);
  }
}
