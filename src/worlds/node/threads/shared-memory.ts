import { trueDuration } from '../../../core/faults/clock.ts';
import type { Owner } from '../bindings/owner.ts';
import type { AtomicsSources } from '../realm/atomics.ts';

/** A thread that waits at a place in shared memory. */
interface Waiter {
  readonly memory: SharedArrayBuffer;
  readonly byte: number;
  wake(): void;
}

/** Threads that wait, in the order in which they came. All simulated threads run in one thread of the host. */
const waiters = new Set<Waiter>();

/** Virtual time that a thread gives others when it spins. */
const SPIN = 10_000;

/** Time from a notification until a promise of `Atomics.waitAsync` settles. */
const WAKE = 1_000;

/** Whether two objects stand for the same memory, which each realm has as an object of its own. No other thread can see the byte change. */
function isSame(a: SharedArrayBuffer, b: SharedArrayBuffer): boolean {
  if (a === b) return true;
  if (a.byteLength !== b.byteLength || a.byteLength === 0) return false;
  const here = new Uint8Array(a);
  const there = new Uint8Array(b);
  const before = here[0]!;
  try {
    return [before ^ 1, before ^ 2].every((value) => {
      here[0] = value;
      return there[0] === value;
    });
  } finally {
    here[0] = before;
  }
}

/** `Atomics` of one thread, in the virtual time of its machine. */
export function atomicsOf(owner: Owner): AtomicsSources {
  const { kernel } = owner;
  /** Calls `act` after so many ms by the machine's clock, counted from where the thread is now. */
  const after = (ms: number, act: () => void) => {
    if (ms === Number.POSITIVE_INFINITY) return;
    const from = Math.max(kernel.now, owner.clock.busyUntil);
    kernel.at(from + trueDuration(kernel.clock, ms * 1e6), act);
  };
  return {
    wait(memory, byte, ms) {
      if (!owner.alive) owner.exit(1);
      let state: 'waits' | 'woken' | 'late' = 'waits';
      const end = (how: 'woken' | 'late') => {
        if (state === 'waits') state = how;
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
        if (waiters.delete(waiter)) kernel.at(kernel.now + WAKE, () => owner.enter(() => done(woken)));
      };
      const waiter = {
        ...{ memory, byte, keepsAlive: false },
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
        if (waiter.byte !== byte || !isSame(waiter.memory, memory)) continue;
        waiter.wake();
        woken++;
      }
      return woken;
    },
    pause() {
      if (owner.group.lastThread === 0) return;
      let isOver = false;
      kernel.at(Math.max(kernel.now, owner.clock.busyUntil) + SPIN, () => {
        isOver = true;
      });
      owner.block('a loop over shared memory', () => isOver);
    },
  };
}
