import { writeFileSync } from 'node:fs';
import { rethrowAssertion } from '../../core/faults/invariant.ts';
import { trialPage } from '../../report/html/trial/trial-page.ts';
import { lendProcesses } from '../../worlds/hosts/worker-process/run-in-worker.ts';
import { runInThread } from '../pool/run-in-thread.ts';
import type { PageMessage, PageTask, PageThreadTask } from './page-task.ts';
import { storedTrial } from './shown-trial.ts';

const THREAD = new URL('./page-thread.js', import.meta.url);

/** Writes a page, which takes about as long as the run did. Returns the reason on failure, and undefined on success. */
export async function writePage(task: PageTask, mayReplay = true): Promise<string | undefined> {
  if (await writeTrialPage(task).catch(() => false)) return undefined;
  if (!mayReplay) return 'no time was left to replay it';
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

/** A trial that no serial run explains has a page of its own, which needs no replay. Returns false for any other run. */
async function writeTrialPage({ file, momus, runs: [run, other] }: PageTask): Promise<boolean> {
  const trial = other === undefined && 'folder' in run! ? await storedTrial(run.folder, momus) : undefined;
  if (trial?.report !== undefined) writeFileSync(file, trialPage(trial));
  return trial?.report !== undefined;
}
