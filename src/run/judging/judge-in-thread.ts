import type { Verdict } from '../../../checkers/checker.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { MAX_CHECKER_CPU_TIME } from '../../core/watchdog/hang-detector.ts';
import { type PerformListeners, performTest } from '../perform/perform-test.ts';
import { runInThread, withoutVerdict } from '../pool/run-in-thread.ts';
import { checkersOf, judge, outcomeOf, type UnjudgedRun } from './judge.ts';
import type { JudgeMessage, JudgeTask } from './judge-task.ts';

const THREAD = new URL('./judge-thread.js', import.meta.url);

/**
 * Like `judge`, but in a worker thread. If a checker runs out of memory or otherwise ends the thread, its verdict is
 * `unknown` and the remaining checkers run in a new thread. Rejects if the thread cannot start.
 */
export async function judgeInThread(resolved: ResolvedSpec, performed: UnjudgedRun): Promise<Outcome> {
  // A function test's checkers have already run in its own process, and the remaining ones need very little memory.
  if (resolved.kind === 'function') return judge(resolved, performed);
  const { columns, length } = performed.history;
  const checkers = checkersOf(resolved);
  const verdicts: Verdict[] = [];
  while (verdicts.length < checkers.length) {
    const task: JudgeTask = { spec: resolved.spec, columns, from: verdicts.length };
    const remaining = checkers.length - verdicts.length;
    const isComplete = (messages: readonly JudgeMessage[]) => messages.length > remaining;
    const { messages, end } = await runInThread<JudgeMessage>(THREAD, task, isComplete, {
      cpuTimeLimit: MAX_CHECKER_CPU_TIME,
    });
    if (messages.length === 0 && end.how === 'died') throw end.error;
    verdicts.push(...messages.filter((message) => message !== 'begun'));
    const running = checkers[verdicts.length];
    if (running !== undefined) verdicts.push(withoutVerdict(running.name, length, end));
  }
  return outcomeOf(resolved, performed, verdicts);
}

/** Runs a test, then judges it in a worker thread, so that a checker cannot crash this process. */
export async function runJudgedInThread(
  resolved: ResolvedSpec,
  listeners: PerformListeners = {},
): Promise<
  Pick<UnjudgedRun, 'history' | 'faults' | 'faultsBegan' | 'readyAt' | 'isFromSnapshot'> & {
    readonly outcome: Outcome;
  }
> {
  const performed = await performTest(resolved, listeners);
  const { history, faults, faultsBegan, readyAt, isFromSnapshot } = performed;
  const outcome = await judgeInThread(resolved, performed);
  return { outcome, history, faults, faultsBegan, readyAt, isFromSnapshot };
}
