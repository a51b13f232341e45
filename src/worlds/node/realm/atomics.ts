import type { Untyped } from './internals.ts';

/** Futex-like operations on shared memory, in virtual time. */
export interface AtomicsSources {
  /** Blocks until notified (returns true) or for `ms` (returns false). */
  wait(memory: Untyped, byte: number, ms: number): boolean;
  /** Like `wait`, but asynchronous: passes the result to `done`. */
  waitLater(memory: Untyped, byte: number, ms: number, done: (woken: boolean) => void): void;
  /** Wakes up to `count` waiters, and returns the number woken. */
  notify(memory: Untyped, byte: number, count: number): number;
  /** Yields briefly to other threads. */
  pause(): void;
}

/**
 * Replaces the waiting functions of `Atomics`. This function's source text is evaluated **inside** a realm, so it
 * cannot refer to this module.
 */
export function virtualiseAtomics({ wait, waitLater, notify, pause }: AtomicsSources): void {
  const { wait: realWait, notify: realNotify, waitAsync } = Atomics as Untyped;
  const POLLS_PER_YIELD = 1_000;
  const define = (name: string, length: number, call: Untyped) => {
    Object.defineProperty(call, 'name', { value: name });
    Object.defineProperty(call, 'length', { value: length });
    Object.defineProperty(Atomics, name, { value: call, writable: true, configurable: true });
  };
  const byteOf = (array: Untyped, index: unknown) =>
    array.byteOffset + Math.trunc(Number(index) || 0) * array.BYTES_PER_ELEMENT;
  const msOf = (timeout: unknown) => {
    const ms = timeout === undefined ? Number.NaN : Number(timeout);
    return Number.isNaN(ms) ? Number.POSITIVE_INFINITY : Math.max(0, ms);
  };

  define('wait', 4, (array: Untyped, index: unknown, value: unknown, timeout?: unknown) => {
    const ms = msOf(timeout);
    // With a timeout of 0, the real function only validates its arguments and compares the value.
    const result = realWait(array, index, value, 0);
    if (result === 'not-equal' || ms === 0) return result;
    return wait(array.buffer, byteOf(array, index), ms) ? 'ok' : 'timed-out';
  });
  if (waitAsync !== undefined)
    define('waitAsync', 4, (array: Untyped, index: unknown, value: unknown, timeout?: unknown) => {
      const ms = msOf(timeout);
      const result = realWait(array, index, value, 0);
      if (result === 'not-equal' || ms === 0) return { async: false, value: result };
      const promise = new Promise((resolve) =>
        waitLater(array.buffer, byteOf(array, index), ms, (woken) => resolve(woken ? 'ok' : 'timed-out')),
      );
      return { async: true, value: promise };
    });
  define('notify', 3, (array: Untyped, index: unknown, count?: unknown) => {
    realNotify(array, index, 0);
    if (Object.prototype.toString.call(array.buffer) !== '[object SharedArrayBuffer]') return 0;
    const maxWaiters =
      count === undefined ? Number.POSITIVE_INFINITY : Math.max(0, Math.trunc(Number(count) || 0));
    return notify(array.buffer, byteOf(array, index), maxWaiters);
  });
  // A thread that keeps polling a value is spinning on another thread, so yield periodically.
  let polls = 0;
  for (const name of ['load', 'exchange', 'compareExchange'] as const) {
    const real = Atomics[name] as Untyped;
    define(name, real.length, (...args: unknown[]) => {
      if (++polls === POLLS_PER_YIELD) {
        polls = 0;
        pause();
      }
      return real(...args);
    });
  }
}
