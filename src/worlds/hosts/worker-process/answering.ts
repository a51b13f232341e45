import { Worker } from 'node:worker_threads';
import { THREAD } from '../../../core/determinism/thread-state.ts';
import { StartError } from '../../../core/errors/start-error.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { threadNumber } from '../../../core/watchdog/cpu-time.ts';
import type { Answer } from './messages.ts';
import type { WatchTask } from './watch-thread.ts';

/** Not 0 while this process works on a question of its parent (`messages.ts`), such as to run a test. Its watching thread reads it. */
const asked = new Int32Array(new SharedArrayBuffer(4));

/** Starts a thread that ends this process `grace` ms after its parent is gone, and reports to the parent when an endless loop keeps back an answer. */
export function watchProcess(grace = 0): void {
  const task: WatchTask = { grace, thread: threadNumber(), asked, signs: THREAD.signs };
  new Worker(new URL('./watch-thread.js', import.meta.url), { workerData: task, execArgv: [] }).unref();
}

/** Answers a question. Only meanwhile can this process hang; between two questions it has nothing to do. */
export async function answering<T>(answer: () => Promise<T>): Promise<T> {
  asked[0] = 1;
  try {
    return await answer();
  } finally {
    asked[0] = 0;
  }
}

/** The answer to a question that ended with an error: its text, and who can mend it. */
export function failedBy(error: unknown): Answer {
  if (error instanceof UsageError) return { failed: error.message, blame: 'user' };
  if (error instanceof StartError) return { failed: error.message, blame: 'servers' };
  return { failed: String((error as Error | undefined)?.stack ?? error), blame: 'momus' };
}
