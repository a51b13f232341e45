import { onAbort } from '../../core/runtime/on-abort.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { Cancel } from '../../core/world/world.ts';

/** Timers in real time, all of which can be given up at once. */
export class RealTimers {
  private readonly open = new Set<Cancel>();

  /** Calls `wake` once `delay` has passed. */
  after(delay: Nanos, wake: () => void): Cancel {
    // A timer of Node waits whole milliseconds, and may be early by less than one.
    const timer = setTimeout(
      () => {
        this.open.delete(cancel);
        wake();
      },
      Math.ceil(delay / 1e6),
    );
    const cancel = () => {
      clearTimeout(timer);
      this.open.delete(cancel);
    };
    this.open.add(cancel);
    return cancel;
  }

  close(): void {
    for (const cancel of this.open) cancel();
  }
}

/** Rejects once the run is to end before its time; never resolves. */
export function aborted(signal: AbortSignal | undefined): Promise<never> {
  return new Promise((_, reject) => onAbort(signal, () => reject(new Error('the run was stopped'))));
}
