import { workerData } from 'node:worker_threads';
import { currentThreadId } from '../../core/watchdog/cpu-time.ts';

/** The `workerData` of a thread that runs a single task. */
export interface ThreadData {
  readonly task: unknown;
  /** Shared memory. Element 0 becomes 1 when the thread starts, and element 1 holds its OS thread ID. */
  readonly begun: Int32Array;
}

/** Marks this thread as running, and returns its task. */
export function beginTask<T>(): T {
  const { task, begun } = workerData as ThreadData;
  begun[1] = currentThreadId();
  begun[0] = 1;
  return task as T;
}
