import type { Verdict } from '../../../checkers/checker.ts';
import type { Columns } from '../../../histories/history.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';

/** The run that a thread is to judge. Plain data. */
export interface JudgeTask {
  readonly spec: TestSpec;
  readonly columns: Columns;
  /** Number of checkers that have already run. */
  readonly from: number;
}

/** The judging thread's messages: `begun` when it is ready, then the verdict of each checker. */
export type JudgeMessage = 'begun' | Verdict;
