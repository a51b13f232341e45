import type { Verdict } from '../../../../checkers/checker.ts';
import type { EarlyEnd } from '../../../../checkers/fail-fast.ts';
import type { Op } from '../../../../histories/op.ts';
import type { Moments } from '../../../core/coverage/coverage.ts';
import type { SabotageLog } from '../../../core/faults/sabotage/sabotage.ts';
import type { TestResult, TestTask } from '../../../core/function-test/run/task.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import type { DeclaredTest } from '../../../core/world/function-tests.ts';
import type { Halt } from '../../../core/world/halt.ts';
import type { Happening } from '../../../core/world/happening.ts';

/** Descriptor, in a process that runs tests, of a pipe that closes when its parent is gone. The process reports through it that it hangs. */
export const PIPE_OF_LIFE = 4;

/**
 * A question to such a process: whether files that it has read have changed, which tests a file declares, or how the run of a test ends. One at a
 * time.
 */
export type Question =
  | 'is outdated'
  | { readonly declaredIn: string; readonly variables?: TestTask['variables'] }
  | RunQuestion
  | SpecQuestion;

/** Wishes for a run, besides its history. */
export interface Extras {
  /** Asks for everything that happens. */
  readonly happenings: boolean;
  readonly halt: Halt | undefined;
}

export interface RunQuestion extends Extras {
  readonly run: TestTask;
}

export interface SpecQuestion extends Extras {
  /** The module whose `perform` does it, as a URL. */
  readonly module: string;
  readonly spec: TestSpec;
  /** The folder for the logs of its servers. */
  readonly folder: string | undefined;
}

/** The result of a spec, besides its history. */
export interface SpecResult {
  readonly counts: Readonly<Record<string, number>>;
  readonly endedBy: EarlyEnd | undefined;
  readonly moments?: Moments | undefined;
  readonly sabotaged?: SabotageLog | undefined;
  readonly ledger?: readonly Verdict[] | undefined;
}

/** The last message to a question. */
export type Answer =
  | { readonly isOutdated: boolean }
  | { readonly declared: readonly DeclaredTest[] }
  | Omit<TestResult, 'history'>
  | SpecResult
  /** `blame`: whether the user, the author of the servers or Momus can mend it. */
  | { readonly failed: string; readonly blame: 'user' | 'servers' | 'momus' };

/** A message of the process: events of a run, its new beginning, or the answer. */
export type News =
  | { readonly events: readonly Op[] }
  | { readonly happenings: readonly Happening[] }
  /** The run begins anew: its events so far count no more. */
  | { readonly restarted: true }
  /** A message of the module that works at a halt (`conversation.ts`). */
  | { readonly said: unknown }
  | Answer;
