import type { TestResult, TestTask } from '../../../core/function-test/run/task.ts';
import { probeOf } from '../../../worlds/hosts/virtual-time/shared-starts.ts';
import type { SnapshotUse, SpecResult } from '../../../worlds/hosts/worker-process/protocol.ts';
import {
  mayShareStartupInWorker,
  preferForkingProcesses,
  runInWorker,
  type WorkerListeners,
} from '../../../worlds/hosts/worker-process/run-in-worker.ts';

const TRIALS = new URL('./perform-trial.js', import.meta.url).href;
const SEEDS = new URL('./perform-seed.js', import.meta.url).href;

/** Whether the seeds of each test may share a startup. An outdated entry only costs time, because the worker decides for itself. */
const sharesStartup = new Map<string, Promise<boolean>>();

/** Runs a function test in virtual time, in a worker process that suits its use of snapshots. */
export async function runWithSnapshots(
  task: TestTask,
  listeners: WorkerListeners,
  timeZone: string | undefined,
  use: SnapshotUse | undefined,
): Promise<TestResult & Pick<SpecResult, 'isFromSnapshot'>> {
  if (use === undefined || use === 'none') return runInWorker(task, listeners, timeZone);
  if (use !== 'boot') return runInWorker(task, listeners, timeZone, TRIALS);
  // Ask first, because a process that can fork runs other tests more slowly.
  const key = JSON.stringify(probeOf(task));
  if (!sharesStartup.has(key))
    sharesStartup.set(
      key,
      // The run itself reports the error.
      mayShareStartupInWorker(task, listeners, timeZone).catch(() => false),
    );
  const mayShare = await sharesStartup.get(key);
  listeners.signal?.throwIfAborted();
  // The run starts over, so a stall of the startup above has ended.
  listeners.onStall?.(null);
  // A failure is then also confirmed in a process that has compiled the test.
  if (mayShare) preferForkingProcesses();
  return runInWorker(task, listeners, timeZone, mayShare ? SEEDS : undefined);
}
