import type { Watch } from './watch.ts';

/** State of a thread, shared by all copies of Momus in it: a program and a test runner may import one each. */
interface ThreadState {
  /** Guard state of the running simulation. Null while host code runs, that is, the Node process around the simulations. */
  watch: Watch | null;
  /** Settles when the last simulation that was started is over. */
  turn: Promise<void>;
  /** Whether `guardThread` has patched this thread's globals. */
  installed: boolean;
  /** Shared memory for watchdog threads: the event count (`EVENTS`), and whether a checker is running (`CHECKING`). */
  signs: Int32Array;
  /** Returns the name of the simulated machine whose code runs now, if there is one. */
  host: () => string | null;
}

/** Indices of `ThreadState.signs`. */
export const EVENTS = 0;
export const CHECKING = 1;

const KEY = Symbol.for('momus.simulation');
const shared = globalThis as { [KEY]?: ThreadState };

/** State of this thread. */
export const THREAD: ThreadState = (shared[KEY] ??= {
  watch: null,
  turn: Promise.resolve(),
  installed: false,
  signs: new Int32Array(new SharedArrayBuffer(8)),
  host: () => null,
});

/**
 * Attributes all code to the simulation until `leave` is called. An uncaught exception goes to the simulation instead of
 * ending the thread; the simulation must then be entered again.
 */
export function enter(watch: Watch): void {
  THREAD.watch = watch;
  process.setUncaughtExceptionCaptureCallback((error) => {
    // Node runs its own code next.
    leave();
    watch.uncaught(error);
  });
}

/**
 * Runs one turn of the host's event loop, for its timers, signals and I/O. The unhandled rejections that Node reports
 * during that turn go only to `watch`.
 */
export async function yieldToHost(watch: Watch): Promise<void> {
  const others = process.listeners('unhandledRejection');
  const listener = (error: unknown) => watch.uncaught(error);
  process.removeAllListeners('unhandledRejection');
  process.on('unhandledRejection', listener);
  try {
    await hostEvents();
  } finally {
    process.off('unhandledRejection', listener);
    for (const other of others) process.on('unhandledRejection', other);
  }
}

// Captured at load time, since a program may replace the global.
const setHostImmediate = setImmediate;

/** Resolves after one turn of the host's event loop. */
export function hostEvents(): Promise<void> {
  return new Promise((resolve) => setHostImmediate(resolve));
}

/** Attributes all code from now on to the host. */
export function leave(): void {
  THREAD.watch = null;
  process.setUncaughtExceptionCaptureCallback(null);
}

/** Calls `act` as code of the simulation (a `Watch`) or of the host (null). */
export function as<T>(watch: Watch | null, act: () => T): T {
  const before = THREAD.watch;
  THREAD.watch = watch;
  try {
    return act();
  } finally {
    THREAD.watch = before;
  }
}

/** Calls `act` as code of the host: it may use the real clock, files and so on during a simulation. */
export function outside<T>(act: () => T): T {
  return as(null, act);
}

/** Wraps a listener so that it runs as host code, for example to write a record to the real disk. */
export function outsider<A extends unknown[], R>(listener: (...args: A) => R): (...args: A) => R {
  // Listeners run for every event, so this avoids the closure that `outside` needs.
  return (...args) => {
    const before = THREAD.watch;
    THREAD.watch = null;
    try {
      return listener(...args);
    } finally {
      THREAD.watch = before;
    }
  };
}

/**
 * Waits until no other simulation runs in this thread, since their microtasks cannot be told apart. Returns a function
 * that releases the lock.
 */
export async function lockThread(): Promise<() => void> {
  const before = THREAD.turn;
  let end = () => {};
  THREAD.turn = new Promise((resolve) => {
    end = resolve;
  });
  await before;
  return end;
}
