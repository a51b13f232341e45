import type { Verdict } from '../../../checkers/checker.ts';
import { runChecker } from '../../../checkers/compose.ts';
import type { History } from '../../../histories/history.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { ResolvedSpec, SystemTest } from '../../core/spec/resolve.ts';
import { MAX_CHECKER_CPU_TIME } from '../../core/watchdog/hang-detector.ts';
import { type PerformListeners, performTest } from '../perform/perform-test.ts';
import { runInThread, withoutVerdict } from '../pool/run-in-thread.ts';
import { isPath } from '../user-files/user-module.ts';
import { checkersOf, judge, outcomeOf, realHistoryOf, type UnjudgedRun } from './judge.ts';
import type { JudgeMessage, JudgeTask } from './judge-task.ts';
import { hasHeapForQuickBudget, isShortSearch, QUICK_BUDGET } from './quick-budget.ts';

const THREAD = new URL('./judge-thread.js', import.meta.url);

/** A history of at most this many events usually takes less time to check than a thread takes to start. */
const SMALL_EVENTS = 10_000;

/**
 * Like `judge`, but in a worker thread. If a checker runs out of memory or otherwise ends the thread, its verdict is
 * `unknown` and the remaining checkers run in a new thread. Rejects if the thread cannot start. `known` has the
 * verdicts of the first checkers, if they have already run.
 */
export async function judgeInThread(
  resolved: ResolvedSpec,
  performed: UnjudgedRun,
  known: readonly Verdict[] = [],
): Promise<Outcome> {
  // A function test's checkers have already run in its own process, and the remaining ones need very little memory.
  if (resolved.kind === 'function') return judge(resolved, performed);
  const { columns, length } = realHistoryOf(performed);
  const checkers = checkersOf(resolved);
  const verdicts = [...known];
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

/** Like `judgeInThread`, but starts no thread if a small history can be judged safely in this one. */
export function judgeSafely(resolved: ResolvedSpec, performed: UnjudgedRun): Promise<Outcome> {
  const known = resolved.kind === 'system' ? quickVerdicts(resolved, realHistoryOf(performed)) : [];
  return judgeInThread(resolved, performed, known);
}

/** Runs the checkers with `QUICK_BUDGET`, up to the first verdict that the full budget could change. */
function quickVerdicts(resolved: SystemTest, history: History): Verdict[] {
  // A user's checker may hang or exhaust the memory.
  const hasUserCheckers = isPath(resolved.spec.workload) || resolved.checkers.length > 0;
  if (hasUserCheckers || history.length > SMALL_EVENTS || !hasHeapForQuickBudget()) return [];
  const verdicts: Verdict[] = [];
  for (const checker of checkersOf(resolved)) {
    let usesBudget = false;
    const verdict = runChecker(checker, history, {
      get budget() {
        usesBudget = true;
        return QUICK_BUDGET;
      },
    });
    if (usesBudget && !holdsForLargerBudgets(verdict)) break;
    // The error may be a stack overflow, and a worker thread has a larger stack than the main thread.
    if (verdict.code === 'checker-error') break;
    verdicts.push(verdict);
  }
  return verdicts;
}

/** Only `linearizable` counts all of its steps. Other checkers also spend their budget on explanations and on weaker models. */
function holdsForLargerBudgets(verdict: Verdict): boolean {
  const { checker, valid, counts } = verdict;
  if (checker !== 'linearizable' || counts.steps === undefined) return false;
  return isShortSearch(verdict) && (valid === false || counts.undecided === 0);
}

/** Runs a test, then judges it with `judgeSafely`, so that a checker cannot crash this process. */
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
  const outcome = await judgeSafely(resolved, performed);
  return { outcome, history, faults, faultsBegan, readyAt, isFromSnapshot };
}
