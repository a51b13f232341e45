import type { Verdict } from '../../checkers/checker.ts';
import type { Outcome } from '../core/spec/outcome.ts';
import type { NativeSummary } from '../findings/native-summary.ts';
import type { RunOne } from '../run/pool/run-pool.ts';
import type { JudgedRun, RunResult, SeedRuns } from '../run/pool/run-task.ts';

/** The result of a run or a search. A batch of native runs adds its summary. */
export type SearchResult = RunResult & { readonly native?: NativeSummary | undefined };

/** A trial that did not pass, with its history as JSON Lines. */
export interface FailedTrial {
  readonly outcome: Outcome;
  readonly history: string;
  readonly logs?: JudgedRun['logs'];
}

/** The services of the driver for one search. The search only chooses trials, and says which of them are findings. */
export interface SearchHost {
  /** The number of workers that the search may keep busy. */
  readonly parallel: number;
  readonly signal: AbortSignal;
  /** Whether the search was interrupted or has used its budget. It must then return its results so far. */
  isStopped(): boolean;
  /** Whether the rest of the budget is needed to confirm findings. */
  isLate(): boolean;
  /** Performs a run in the pool. By default it starts at time zero, and is stored if it fails. */
  readonly run: RunOne;
  /** Waits for a free worker, for a trial whose result has secrets and so cannot pass through the pool. */
  withWorker<T>(perform: () => Promise<T>): Promise<T>;
  /** Repeats a trial from time zero and stores it. If the search is stopped, it stores the trial itself as unconfirmed. */
  confirm(trial: FailedTrial, options?: Partial<SeedRuns>): Promise<RunResult>;
  /** Adds a finding to the result. It is kept even if the search throws later. */
  report(finding: RunResult): void;
  onProgress(trials: number, expectedTrials: number): void;
  announce(text: string): void;
}

/** The evidence of a search. */
export interface SearchEnd {
  /** The run that represents the search if it has no finding. */
  readonly run: Pick<JudgedRun, 'outcome' | 'judged' | 'history' | 'printed'>;
  /** States what the search has covered. */
  readonly verdict: Verdict;
}
