import { serialize } from 'node:v8';
import { threadId } from 'node:worker_threads';
import { errorMessage } from '../../core/controller/settle.ts';
import { THREAD } from '../../core/determinism/thread-state.ts';
import { limitOptimizer } from '../../core/runtime/optimizer.ts';
import { threadNumber } from '../../core/watchdog/cpu-time.ts';
import { Store } from '../../store/store.ts';
import { showProgramOutput } from '../perform/program-output.ts';
import { recordRun } from './record-run.ts';
import {
  HEARTBEAT,
  isBroken,
  isStopped,
  JUDGING,
  PROGRESS,
  RUNS_DONE,
  type RunResult,
  type RunTask,
  THREAD_NUMBER,
  WORKER_ID,
} from './run-task.ts';

/** How often a thread that waits shows that its event loop turns, ms. */
const BEAT = 100;

/** Runs one seed after another, in a worker thread. Gives a `RunResult` for each, serialized by `node:v8`. */
export async function runSeeds(task: RunTask): Promise<Uint8Array[]> {
  const { signs, untilInvalid } = task;
  const store = new Store(task.store);
  const results: Uint8Array[] = [];
  if (task.isShortBatch) limitOptimizer();
  showProgramOutput();
  const endProgress = showProgress(signs);
  try {
    for (const seed of task.seeds) {
      if (isStopped(signs)) break;
      Atomics.add(signs, HEARTBEAT, 1);
      const result = await recordRun(seed, task, store);
      results.push(serialized(result));
      Atomics.add(signs, RUNS_DONE, 1);
      if (isBroken(result)) break;
      if (untilInvalid && result.state === 'judged' && result.outcome.valid === false) break;
    }
  } finally {
    endProgress();
  }
  return results;
}

/** Bytes of a result. One that holds what can't be serialized fails its own run only. */
function serialized(result: RunResult): Uint8Array {
  try {
    return serialize(result);
  } catch (error) {
    const { seed, run } = result;
    const why = `the result of the run can't be sent from its worker thread: ${errorMessage(error)}`;
    return serialize({ state: 'crashed', seed, error: why, blame: 'momus', run } satisfies RunResult);
  }
}

/** Shows the pool that this thread gets on: by events of the simulator, or because its event loop turns. */
function showProgress(signs: RunTask['signs']): () => void {
  Atomics.store(signs, THREAD_NUMBER, threadNumber());
  Atomics.store(signs, WORKER_ID, threadId);
  THREAD.signs = signs.subarray(PROGRESS, JUDGING + 1);
  const timer = setInterval(() => Atomics.add(signs, PROGRESS, 1), BEAT);
  return () => clearInterval(timer);
}
