import { serialize } from 'node:v8';
import { threadId } from 'node:worker_threads';
import { forSeed, withMeasurement } from '../../core/code-coverage/measurement.ts';
import { errorMessage } from '../../core/controller/settle.ts';
import { THREAD } from '../../core/determinism/thread-state.ts';
import { isFunctionTest } from '../../core/spec/test-spec.ts';
import { currentThreadId } from '../../core/watchdog/cpu-time.ts';
import { isSimulated } from '../../core/world/world.ts';
import { Store } from '../../store/store.ts';
import { showProgramOutput } from '../perform/program-output.ts';
import { recordRun } from './record-run.ts';
import {
  CONCLUDING,
  HEARTBEAT,
  isBroken,
  isInvalid,
  isPast,
  isStopped,
  JUDGING,
  PROGRESS,
  RUNS_DONE,
  type RunResult,
  type RunTask,
  THREAD_NUMBER,
  WORKER_ID,
} from './run-task.ts';

/** Interval of the timer that shows the pool that this thread's event loop is alive, in ms. */
const HEARTBEAT_INTERVAL = 100;

/** Runs the seeds in sequence, usually in a worker thread. Returns a `RunResult` for each, serialized with `node:v8`. */
export async function runSeeds(task: RunTask): Promise<Uint8Array[]> {
  const { signs, untilInvalid } = task;
  const store = new Store(task.store);
  const results: Uint8Array[] = [];
  // A simulated function test prints in its own process, and this thread may belong to a test runner.
  if (!isFunctionTest(task.spec) || !isSimulated(task.spec.world)) showProgramOutput();
  const stopHeartbeat = startHeartbeat(signs);
  try {
    for (const seed of task.seeds) {
      if (isStopped(signs) || isPast(task.deadline)) break;
      Atomics.add(signs, HEARTBEAT, 1);
      const result = await withMeasurement(forSeed(task.measurement, seed), () =>
        recordRun(seed, task, store),
      );
      results.push(serialized(result));
      Atomics.store(signs, CONCLUDING, 0);
      Atomics.add(signs, RUNS_DONE, 1);
      if (isBroken(result)) break;
      if (untilInvalid && isInvalid(result)) break;
    }
  } finally {
    stopHeartbeat();
  }
  return results;
}

/** Serializes a result. If that fails, only this run is reported as crashed. */
function serialized(result: RunResult): Uint8Array {
  try {
    return serialize(result);
  } catch (error) {
    const { seed, run } = result;
    const message = `the result of the run can't be sent from its worker thread: ${errorMessage(error)}`;
    return serialize({ state: 'crashed', seed, error: message, blame: 'momus', run } satisfies RunResult);
  }
}

/** Reports progress to the pool, on each simulator event and from a timer. Returns a function that stops the timer. */
function startHeartbeat(signs: RunTask['signs']): () => void {
  Atomics.store(signs, THREAD_NUMBER, currentThreadId());
  Atomics.store(signs, WORKER_ID, threadId);
  THREAD.signs = signs.subarray(PROGRESS, JUDGING + 1);
  const timer = setInterval(() => Atomics.add(signs, PROGRESS, 1), HEARTBEAT_INTERVAL);
  return () => clearInterval(timer);
}
