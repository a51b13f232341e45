import { trueDuration } from '../../../core/faults/clock.ts';
import type { Owner } from '../bindings/owner.ts';
import type { AtomicsSources } from '../realm/atomics.ts';

/** A thread that waits on an address in shared memory. */
interface Waiter {
  readonly memory: SharedArrayBuffer;
  readonly byte: number;
  wake(): void;
}

/** The waiting threads, in arrival order. One set suffices, since all simulated threads run in one real thread. */
const waiters = new Set<Waiter>();

/** Virtual time for which a spinning thread yields. */
const SPIN_YIELD_NS = 10_000;

/** Delay from a notification until an `Atomics.waitAsync` promise settles. */
const WAKE_DELAY_NS = 1_000;

/**
 * Whether two buffers share their memory. Identity cannot decide this, because each realm has its own buffer object. The
 * check writes a byte through one buffer, reads it through the other, and restores it before any other thread can run.
 */
function sharesMemory(a: SharedArrayBuffer, b: SharedArrayBuffer): boolean {
  if (a === b) return true;
  if (a.byteLength !== b.byteLength || a.byteLength === 0) return false;
  const viewOfA = new Uint8Array(a);
  const viewOfB = new Uint8Array(b);
  const original = viewOfA[0]!;
  try {
    return [original ^ 1, original ^ 2].every((value) => {
      viewOfA[0] = value;
      return viewOfB[0] === value;
    });
  } finally {
    viewOfA[0] = original;
  }
}

/** Implements `Atomics` for one thread, in its machine's virtual time. */
export function atomicsOf(owner: Owner): AtomicsSources {
  const { kernel } = owner;
  /** Calls `act` after `ms` on the machine's clock, counted from the thread's current time. */
  const after = (ms: number, act: () => void) => {
    if (ms === Number.POSITIVE_INFINITY) return;
    const from = Math.max(kernel.now, owner.clock.busyUntil);
    kernel.at(from + trueDuration(kernel.clock, ms * 1e6), act);
  };
  return {
    wait(memory, byte, ms) {
      if (!owner.alive) owner.exit(1);
      let state: 'waits' | 'woken' | 'late' = 'waits';
      const end = (outcome: 'woken' | 'late') => {
        if (state === 'waits') state = outcome;
        waiters.delete(waiter);
      };
      const waiter: Waiter = { memory, byte, wake: () => end('woken') };
      waiters.add(waiter);
      after(ms, () => end('late'));
      try {
        owner.block('Atomics.wait', () => state !== 'waits');
      } finally {
        waiters.delete(waiter);
      }
      return (state as string) === 'woken';
    },
    waitLater(memory, byte, ms, done) {
      const settle = (woken: boolean) => {
        owner.handles.delete(waiter);
        if (waiters.delete(waiter))
          kernel.at(kernel.now + WAKE_DELAY_NS, () => owner.enter(() => done(woken)));
      };
      const waiter = {
        memory,
        byte,
        keepsAlive: false,
        wake: () => settle(true),
        abandon: () => void waiters.delete(waiter),
      };
      waiters.add(waiter);
      owner.handles.add(waiter);
      after(ms, () => settle(false));
    },
    notify(memory, byte, count) {
      let woken = 0;
      for (const waiter of waiters) {
        if (woken >= count) break;
        if (waiter.byte !== byte || !sharesMemory(waiter.memory, memory)) continue;
        waiter.wake();
        woken++;
      }
      return woken;
    },
    pause() {
      if (owner.group.lastThread === 0) return;
      let isOver = false;
      kernel.at(Math.max(kernel.now, owner.clock.busyUntil) + SPIN_YIELD_NS, () => {
        isOver = true;
      });
      owner.block('a loop over shared memory', () => isOver);
    },
  };
}
