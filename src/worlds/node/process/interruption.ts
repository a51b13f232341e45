import { fileURLToPath } from 'node:url';
import { Script } from 'node:vm';
import { outside } from '../../../core/determinism/thread-state.ts';
import { internals, type Untyped } from '../realm/internals.ts';
import { ProcessEndedError } from './ended.ts';

/** After a process has ended, its calls to bindings throw. If it catches more than this many of those errors, it is interrupted. */
const MAX_CALLS = 100;

/**
 * A script that calls the current event. It is named after `current-process`, because programs' stack traces are cut off
 * at that name.
 */
const SCRIPT = new Script(`globalThis[Symbol.for('momus.event')]()`, {
  filename: fileURLToPath(new URL('./current-process.script', import.meta.url)),
});
const EVENT = Symbol.for('momus.event');

/** Whether the pending SIGINT was sent by `leave`, as opposed to the user's Ctrl-C. */
let isOwnInterrupt = false;

/** Whether Node's SIGINT watchdog thread is being kept alive. */
let isWatchdogKept = false;

/** Keeps or releases the watchdog thread. Node would otherwise start and stop it for each event, which costs about 0.2 ms. */
function keepWatchdog(keep: boolean): void {
  if (isWatchdogKept === keep) return;
  isWatchdogKept = keep;
  const { startSigintWatchdog, stopSigintWatchdog } = internals().binding('contextify');
  keep ? startSigintWatchdog() : stopSigintWatchdog();
}

/**
 * Unwinds the code of a process that has ended, even if it catches every exception in a loop. The last resort is SIGINT
 * with `breakOnSigint`, which cannot be caught.
 */
export class Interruption {
  private calls = 0;

  /** Runs an event of the process in an interruptible script. */
  run(event: () => void): void {
    keepWatchdog(true);
    (globalThis as Untyped)[EVENT] = event;
    try {
      SCRIPT.runInThisContext({ breakOnSigint: true });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_INTERRUPTED') throw error;
      if (!isOwnInterrupt) {
        keepWatchdog(false);
        outside(() => process.kill(process.pid, 'SIGINT'));
      }
      isOwnInterrupt = false;
    }
  }

  /** Handles a call by the process after it has ended: throws, or interrupts the process's code. */
  leave(): never {
    if (++this.calls <= MAX_CALLS) throw new ProcessEndedError();
    isOwnInterrupt = true;
    outside(() => process.kill(process.pid, 'SIGINT'));
    for (;;);
  }
}
