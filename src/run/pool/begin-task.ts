import { workerData } from 'node:worker_threads';
import { threadNumber } from '../../core/watchdog/cpu-time.ts';

/** The data with which a thread for one task is started. */
export interface ThreadData {
  readonly task: unknown;
  /** Shared with the thread that started it: 1 once this one runs, and its number for the operating system. */
  readonly begun: Int32Array;
}

/** Marks this thread as running, and returns its task. */
export function beginTask<T>(): T {
  const { task, begun } = workerData as ThreadData;
  begun[1] = threadNumber();
  begun[0] = 1;
  return task as T;
}
