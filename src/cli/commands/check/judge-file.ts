import { readFileSync } from 'node:fs';
import type { Verdict } from '../../../../checkers/checker.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { statsAt } from '../../../core/runtime/stats-at.ts';
import { type Finding, type Judged, judgedWith } from '../../../report/record/judged.ts';
import {
  moreMemory,
  runInThread,
  type ThreadResult,
  withoutVerdict,
} from '../../../run/pool/run-in-thread.ts';
import type { CheckNews, CheckTask } from './check-task.ts';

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
 * Reads and judges a history in a thread that may use as much memory as this process may. A checker for which that is not
 * enough, or that ends the thread before its verdict, answers `unknown`, and those after it get another thread. Throws what
 * is wrong with the file or the flags.
 */
export async function judgeFile(task: Omit<CheckTask, 'from'>): Promise<JudgedFile> {
  const verdicts: Verdict[] = [];
  const findings: (Finding | undefined)[] = [];
  for (;;) {
    const { messages, end } = await checked({ ...task, from: verdicts.length });
    const failed = messages.find((news) => news.news === 'failed');
    if (failed !== undefined)
      throw failed.usage ? new UsageError(failed.message.split('\n')) : new Error(failed.message);
    const tooLarge = messages.find((news) => news.news === 'too-large');
    if (tooLarge !== undefined) return { state: 'unread', reason: tooLarge.message };
    const read = messages.find((news) => news.news === 'read');
    if (read === undefined) {
      if (end.how === 'died') throw end.error;
      const reason = `${task.file}: ran out of memory while reading it; ${moreMemory()}`;
      return { state: 'unread', reason };
    }
    for (const news of messages) {
      if (news.news !== 'judged') continue;
      verdicts.push(news.verdict);
      findings.push(news.finding);
    }
    const { events, warnings, takenFor, checkers, traces } = read;
    const atWork = checkers[verdicts.length];
    if (atWork === undefined) {
      const judged = judgedWith(verdicts, findings, traces);
      return { state: 'judged', events, warnings, takenFor, verdicts, judged };
    }
    verdicts.push(withoutVerdict(atWork, events, end));
    findings.push(undefined);
  }
}

/** Bytes of a history that no checker can run out of memory over: to start a thread takes longer than to check it. */
const SMALL = 1_500;

async function checked(task: CheckTask): Promise<ThreadResult<CheckNews>> {
  if (!isSmall(task.path)) return runInThread<CheckNews>(THREAD, task, isAll);
  const messages: CheckNews[] = [];
  const { checkHistory } = await import('./check-history.ts');
  await checkHistory(task, (news) => messages.push(news));
  return { messages, end: { how: 'done' } };
}

/** Zipped, a small file may hold any number of events. */
function isSmall(file: string): boolean {
  const stats = statsAt(file);
  if (!stats?.isFile() || stats.size > SMALL) return false;
  return !readFileSync(file).subarray(0, 2).equals(GZIP);
}

const GZIP = Buffer.from([0x1f, 0x8b]);

/** Whether each checker that was still to judge has a verdict, or there will be none. */
function isAll(messages: readonly CheckNews[]): boolean {
  const [first] = messages;
  return first !== undefined && (first.news !== 'read' || messages.length > first.left);
}
