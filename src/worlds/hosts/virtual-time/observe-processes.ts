import type { TestRun } from '../../../core/function-test/run/test-run.ts';
import { TESTER } from '../../../core/function-test/run/tester.ts';
import { isAssertion, messageOf } from '../../../core/function-test/tools/errors.ts';
import type { Process } from '../../node/process/process.ts';
import type { ProcessObserver } from '../../node/process/process-end.ts';

/**
 * Connects every simulated process and thread to the run. `provide` gives it the tools of `momus/test`, and its failed
 * assertions and uncaught errors enter the ledger.
 */
export function observeProcesses(
  { ledger, recording }: Pick<TestRun, 'ledger' | 'recording'>,
  provide: (process: Process, isDescendant: boolean) => void,
): ProcessObserver<Process> {
  return {
    onStart: (process) => provide(process, isDescendant(process)),
    onStack(process, error, stack) {
      // Ignore assertions in a killed process or function, which fail only because its calls do.
      if (!process.alive || !isAssertion(error) || process.cutOff?.()?.()) return;
      // The stack is not stored in the error yet.
      ledger.raise(
        { name: 'AssertionError', message: messageOf(error), stack },
        'caught',
        process.host,
        error,
      );
    },
    onUncaught(process, error, isFatal) {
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
