import { HistoryBuilder } from '../../../../histories/builder.ts';
import type { TestResult, TestTask } from '../../../core/function-test/run/task.ts';
import { onAbort } from '../../../core/runtime/on-abort.ts';
import type { DeclaredTest } from '../../../core/world/function-tests.ts';
import type { WorkerListeners } from '../worker-process/run-in-worker.ts';
import { TestProcess } from '../worker-process/test-process.ts';
import type { RealWorld } from './providers.ts';

const PROGRAM = new URL('./serve.js', import.meta.url);

/** How long a stopped run may take to undo its faults before its process is killed. */
const GRACE_MS = 15_000;

/** Runs one test with one seed in real time, in a separate process. Rejects if the run is aborted. */
export async function runInRealTime(
  task: TestTask,
  world: RealWorld,
  { onEvent, onSecrets, signal }: WorkerListeners = {},
  timeZone?: string,
): Promise<TestResult> {
  const process = newProcess(timeZone);
  const history = new HistoryBuilder();
  const stop = () => {
    process.stop();
    setTimeout(() => process.kill(), GRACE_MS).unref();
  };
  const stopListening = onAbort(signal, stop);
  try {
    const result = await process.request({ type: 'runTest', task: { ...task, world } }, (notification) => {
      if (notification.type === 'secrets') onSecrets?.(notification.secrets);
      if (notification.type !== 'events') return;
      for (const event of notification.events) {
        history.append(event);
        if (onEvent?.(event) === 'stop') stop();
      }
    });
    if (signal?.aborted) throw new Error('the run was stopped');
    return { ...result, history: history.build() };
  } finally {
    stopListening();
  }
}

/** Lists the tests of a file that cannot be loaded in the simulator. */
export async function declaredInRealTime(file: string): Promise<readonly DeclaredTest[]> {
  return newProcess().request({ type: 'listTests', file });
}

function newProcess(timeZone?: string): TestProcess {
  return new TestProcess(PROGRAM, [], timeZone === undefined ? {} : { TZ: timeZone });
}
