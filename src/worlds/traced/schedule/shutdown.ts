import type { Nanos } from '../../../core/world/nanos.ts';
import type { Outcome } from '../kernel/kernel.ts';
import { CALL } from '../trace/calls.ts';

/** A pause that is long enough for another thread to make a few calls. */
const PAUSE: Nanos = 300_000;

/**
 * Returns how long a thread pauses after a call while its server shuts down. If the call may have woken another thread, that thread
 * runs first, as with Linux's wakeup preemption. Shutdown code often wakes a thread and then spins until it has exited, as MongoDB
 * does for its listener. Without the pause, that spin loop would cost seconds of CPU time, and the run would not replay.
 */
export function pauseInShutdown(call: number, outcome: Outcome): Nanos {
  const wakes =
    call === CALL.epoll_ctl || (call === CALL.futex && typeof outcome === 'number' && outcome > 0);
  return wakes ? PAUSE : 0;
}
