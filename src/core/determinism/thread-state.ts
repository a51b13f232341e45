import type { Watch } from './watch.ts';

/** Per-thread state. It is shared by all copies of Momus in the thread, since a program and a test runner may each import a copy. */
interface ThreadState {
  /**
   * The running simulation's `Watch`, the state of the guard against real clocks, randomness and I/O. Null while host code (the real
   * Node.js process, outside any simulation) is running.
   */
  watch: Watch | null;
  /** The tail of the queue for `lockThread`: settles when the most recently started simulation has finished. */
  turn: Promise<void>;
  /** Whether `guardThread` has patched this thread's globals. */
  installed: boolean;
  /**
   * Progress counters in shared memory, which another thread polls to detect a hang: the event count (`EVENTS`), and whether a
   * checker is running (`CHECKING`).
   */
  signs: Int32Array;
  /** Returns the name of the simulated machine whose code runs now, if there is one. Unrelated to "host code". */
  host: () => string | null;
  /** Called between the events of every simulation, like `Simulation.onProgress`. It may throw a `CostError` to end the run. */
  onProgress?: () => void;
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
  if (process.hasUncaughtExceptionCaptureCallback()) process.setUncaughtExceptionCaptureCallback(null);
  process.setUncaughtExceptionCaptureCallback((error) => {
    // Node runs its own code next.
    leave();
    ignoreRepetition(error);
    watch.uncaught(error);
  });
}

/** Node.js reports an exception of a tick in a worker thread twice. The next `enter` or `leave` removes this callback. */
function ignoreRepetition(reported: unknown): void {
  process.setUncaughtExceptionCaptureCallback((error) => {
    if (!Object.is(error, reported) && !process.emit('uncaughtException', error as Error)) throw error;
  });
}

/**
 * Runs one iteration of the real event loop, for its timers, signals and I/O. The unhandled rejections that Node reports
 * during that iteration go only to `watch`.
 */
export async function yieldToHost(watch: Watch): Promise<void> {
  const savedListeners = process.listeners('unhandledRejection');
  const listener = (error: unknown) => watch.uncaught(error);
  process.removeAllListeners('unhandledRejection');
  process.on('unhandledRejection', listener);
  try {
    await hostEvents();
  } finally {
    process.off('unhandledRejection', listener);
    for (const saved of savedListeners) process.on('unhandledRejection', saved);
  }
}

// Captured at load time, since a program may replace the global.
const setHostImmediate = setImmediate;

/** Resolves after one iteration of the real event loop. */
export function hostEvents(): Promise<void> {
  return new Promise((resolve) => setHostImmediate(resolve));
}

/** Attributes all code from now on to the host. */
export function leave(): void {
  THREAD.watch = null;
  process.setUncaughtExceptionCaptureCallback(null);
}

/** Calls `action` as simulation code (with a `Watch`) or as host code (with null). */
export function as<T>(watch: Watch | null, action: () => T): T {
  const previous = THREAD.watch;
  THREAD.watch = watch;
  try {
    return action();
  } finally {
    THREAD.watch = previous;
  }
}

/** Calls `action` as host code, so it may use the real clock, files and so on during a simulation. */
export function outside<T>(action: () => T): T {
  return as(null, action);
}

/** Wraps a listener so that it runs as host code, for example to write a record to the real disk. */
export function wrapAsHostCode<A extends unknown[], R>(listener: (...args: A) => R): (...args: A) => R {
  // Listeners run for every event, so this avoids the closure that `outside` needs.
  return (...args) => {
    const previous = THREAD.watch;
    THREAD.watch = null;
    try {
      return listener(...args);
    } finally {
      THREAD.watch = previous;
    }
  };
}

/**
 * Waits until no other simulation runs in this thread, since their microtasks cannot be told apart. Returns a function
 * that releases the lock.
 */
export async function lockThread(): Promise<() => void> {
  const previous = THREAD.turn;
  let release = () => {};
  THREAD.turn = new Promise((resolve) => {
    release = resolve;
  });
  await previous;
  return release;
}
