import type { Verdict } from '../../../../checkers/checker.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { memoryAdvice } from '../../../core/runtime/memory-advice.ts';
import { type Finding, type Judged, summarizeFindings } from '../../../report/record/judged.ts';
import { runInThread, type ThreadResult, withoutVerdict } from '../../../run/pool/run-in-thread.ts';
import type { CheckMessage, CheckTask } from './check-task.ts';
import { quickCheck } from './quick-check.ts';

const THREAD = new URL('./check-thread.js', import.meta.url);

/** Result for a history file: its verdicts, or why it could not be read. */
export type JudgedFile =
  | { readonly state: 'unread'; readonly reason: string }
  | {
      readonly state: 'judged';
      readonly events: number;
      readonly warnings: readonly string[];
      readonly takenFor: string | undefined;
      readonly verdicts: readonly Verdict[];
      readonly judged: Judged;
    };

/**
 * Reads and checks a history in a thread with the same memory limit as this process. If a checker runs out of memory or
 * otherwise ends the thread, its verdict is `unknown` and the remaining checkers run in a new thread. Throws if the file
 * or the flags are invalid.
 */
export async function judgeFile(task: Omit<CheckTask, 'from'>): Promise<JudgedFile> {
  const verdicts: Verdict[] = [];
  const findings: (Finding | undefined)[] = [];
  for (;;) {
    const { messages, end } = await runCheckTask({ ...task, from: verdicts.length });
    const failed = messages.find((message) => message.news === 'failed');
    if (failed !== undefined)
      throw failed.usage ? new UsageError(failed.message.split('\n')) : new Error(failed.message);
    const tooLarge = messages.find((message) => message.news === 'too-large');
    if (tooLarge !== undefined) return { state: 'unread', reason: tooLarge.message };
    const read = messages.find((message) => message.news === 'read');
    if (read === undefined) {
      if (end.how === 'died') throw end.error;
      const reason = `${task.file}: ran out of memory while reading it; ${memoryAdvice()}`;
      return { state: 'unread', reason };
    }
    for (const message of messages) {
      if (message.news !== 'judged') continue;
      verdicts.push(message.verdict);
      findings.push(message.finding);
    }
    const { events, warnings, takenFor, checkers, traces } = read;
    const interrupted = checkers[verdicts.length];
    if (interrupted === undefined) {
      const judged = summarizeFindings(verdicts, findings, traces);
      return { state: 'judged', events, warnings, takenFor, verdicts, judged };
    }
    verdicts.push(withoutVerdict(interrupted, events, end));
    findings.push(undefined);
  }
}

async function runCheckTask(task: CheckTask): Promise<ThreadResult<CheckMessage>> {
  const messages = await quickCheck(task);
  return messages === undefined
    ? runInThread<CheckMessage>(THREAD, task, isComplete)
    : { messages, end: { how: 'done' } };
}

/** Whether the thread is done: every remaining checker has a verdict, or reading failed. */
function isComplete(messages: readonly CheckMessage[]): boolean {
  const [first] = messages;
  return first !== undefined && (first.news !== 'read' || messages.length > first.left);
}
