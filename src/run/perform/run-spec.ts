import type { History } from '../../../histories/history.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { judge } from '../judging/judge.ts';
import { type PerformListeners, performTest } from './perform-test.ts';

/** Callbacks through which `runSpec` reports a run in progress. */
export type RunListeners = PerformListeners;

/**
 * Runs one test in this thread and checks its history. Throws a `UsageError` if the world does not support a
 * fault.
 */
export async function runSpec(
  resolved: ResolvedSpec,
  listeners: RunListeners = {},
): Promise<{ readonly outcome: Outcome; readonly history: History }> {
  const performed = await performTest(resolved, listeners);
  return { outcome: judge(resolved, performed), history: performed.history };
}
