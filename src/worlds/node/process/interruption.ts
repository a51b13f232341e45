import { fileURLToPath } from 'node:url';
import { Script } from 'node:vm';
import { outside } from '../../../core/determinism/thread-state.ts';
import { internals, type Untyped } from '../realm/internals.ts';
import { Ended } from './ended.ts';

/** Number of calls that code of a process may make after its end. If it still catches what they throw, it is interrupted. */
const MAX_CALLS = 100;

/** Calls a function, under the name of the module at which the stacks of programs end. */
const SCRIPT = new Script(`globalThis[Symbol.for('momus.event')]()`, {
  filename: fileURLToPath(new URL('./current-process.script', import.meta.url)),
});
const EVENT = Symbol.for('momus.event');

/** Whether code of a process that has ended is being interrupted, and nobody has pressed Ctrl-C. */
let interrupts = false;

/** Whether Node's thread that waits for SIGINT is kept. */
let isListening = false;

/** Keeps that thread, or lets it go. Node would start and end it with each event, which takes some 0.2 ms. */
function listen(wanted: boolean): void {
  if (isListening === wanted) return;
  isListening = wanted;
  const { startSigintWatchdog, stopSigintWatchdog } = internals().binding('contextify');
  wanted ? startSigintWatchdog() : stopSigintWatchdog();
}

/** Leaves code of one process after its end, even if it catches everything and goes on in a loop. */
export class Interruption {
  private calls = 0;

  /** Runs an event of the process, so that it can be interrupted. */
  run(event: () => void): void {
    listen(true);
    (globalThis as Untyped)[EVENT] = event;
    try {
      SCRIPT.runInThisContext({ breakOnSigint: true });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_INTERRUPTED') throw error;
      if (!interrupts) {
        listen(false);
        outside(() => process.kill(process.pid, 'SIGINT'));
      }
      interrupts = false;
    }
  }

  /** To be called for each call that the process makes after its end. */
  leave(): never {
    if (++this.calls <= MAX_CALLS) throw new Ended();
    interrupts = true;
    outside(() => process.kill(process.pid, 'SIGINT'));
    for (;;);
  }
}
