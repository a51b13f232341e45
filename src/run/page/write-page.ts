import { rethrowAssertion } from '../../core/faults/invariant.ts';
import { lendProcesses } from '../../worlds/hosts/worker-process/run-in-worker.ts';
import { runInThread } from '../pool/run-in-thread.ts';
import type { PageMessage, PageTask, PageThreadTask } from './page-task.ts';

const THREAD = new URL('./page-thread.js', import.meta.url);

/** Writes a page, which takes about as long as the run did. Returns the reason on failure, and undefined on success. */
export async function writePage(task: PageTask): Promise<string | undefined> {
  const isComplete = (messages: readonly PageMessage[]) => messages.length > 0;
  const loan = lendProcesses();
  const threadTask: PageThreadTask = { ...task, loan: loan.name };
  const { messages, end } = await runInThread<PageMessage>(THREAD, threadTask, isComplete).finally(loan.end);
  const [message] = messages;
  if (message === 'written') return undefined;
  if (message !== undefined) {
    rethrowAssertion(message.failed);
    return message.failed;
  }
  return end.how === 'died' ? end.error.message : 'out of memory';
}
