import { onAbort } from '../../core/runtime/on-abort.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { Cancel } from '../../core/world/world.ts';

/** Real-time timers that can all be cancelled at once. */
export class RealTimers {
  private readonly pending = new Set<Cancel>();

  /** Calls `wake` once `delay` has passed. */
  after(delay: Nanos, wake: () => void): Cancel {
    // Node's timers use whole milliseconds, and can fire up to 1 ms early.
    const timer = setTimeout(
      () => {
        this.pending.delete(cancel);
        wake();
      },
      Math.ceil(delay / 1e6),
    );
    const cancel = () => {
      clearTimeout(timer);
      this.pending.delete(cancel);
    };
    this.pending.add(cancel);
    return cancel;
  }

  close(): void {
    for (const cancel of this.pending) cancel();
  }
}

/** Rejects when `signal` aborts; never resolves. */
export function aborted(signal: AbortSignal | undefined): Promise<never> {
  return new Promise((_, reject) => onAbort(signal, () => reject(new Error('the run was stopped'))));
}
