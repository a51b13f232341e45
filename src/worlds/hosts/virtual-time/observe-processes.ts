import { CHECKING, THREAD } from '../../../core/determinism/thread-state.ts';
import type { TestRun } from '../../../core/function-test/run/test-run.ts';
import { TESTER } from '../../../core/function-test/run/tester.ts';
import { isAssertion, messageOf } from '../../../core/function-test/tools/errors.ts';
import type { Process } from '../../node/process/process.ts';
import type { ProcessObserver } from '../../node/process/process-end.ts';

/**
 * Connects every simulated process and thread to the run. `provide` gives a process the tools of `momus/test`. Failed assertions and
 * uncaught errors are recorded in the ledger, except while `isIgnored` is true for their process.
 */
export function observeProcesses(
  { ledger, recording, trialProgress }: Pick<TestRun, 'ledger' | 'recording' | 'trialProgress'>,
  provide: (process: Process, isDescendant: boolean) => void,
  isIgnored: (process: Process) => boolean,
): ProcessObserver<Process> {
  return {
    onStart: (process) => provide(process, isDescendant(process)),
    onStack(process, error, stack) {
      // Ignore assertions in a killed process or `host.run` function, because they fail only as a result of the kill.
      if (!process.alive || !isAssertion(error) || process.watchHostCrash?.()?.()) return;
      if (isIgnored(process) || (trialProgress.isSuspended && process.kernel.name === TESTER)) return;
      // A model rejects most of the orders that its checker tries, and may do so with an assertion.
      if (THREAD.signs[CHECKING] === 1) return;
      // The error has no `stack` property yet, so pass a copy that includes the stack.
      ledger.raise(
        { name: 'AssertionError', message: messageOf(error), stack },
        'caught',
        process.host,
        error,
      );
    },
    onUncaught(process, error, isFatal) {
      if (isIgnored(process)) return;
      if (!isFatal) ledger.raise(error, 'handler', process.host);
      else if (isDescendant(process))
        ledger.raise(error, process.program.thread === undefined ? 'process' : 'thread', process.host);
      // The exit of a program that the test started is recorded in the history instead.
      else if (process.kernel.name !== TESTER) ledger.withdraw(error);
    },
    onGone(process) {
      if (isDescendant(process)) recording.lose(process, process.kernel.name, 'its process has ended');
    },
  };
}

/** Whether a process is a thread or child of another process. */
function isDescendant({ program }: Process): boolean {
  return program.thread !== undefined || program.parent !== undefined;
}
