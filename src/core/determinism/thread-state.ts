import type { Watch } from './watch.ts';

/** State of a thread, shared by all copies of Momus in it: a program and a test runner may import one each. */
interface ThreadState {
  /** Guard state of the simulation whose code runs now; null while code of the host runs, the Node process around simulations. */
  watch: Watch | null;
  /** Settles when the last simulation that was started is over. */
  turn: Promise<void>;
  /** Whether the functions of this thread are replaced (`guardThread`). */
  installed: boolean;
  /** Memory for other threads that watch this one: the number of events (`EVENTS`), and whether a checker runs (`CHECKING`). */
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
 * Marks the code that runs from now on, until `leave`, as the simulation's. Its uncaught exceptions go to the simulation and
 * don't end the thread; after one the simulation must be entered again.
 */
export function enter(watch: Watch): void {
  THREAD.watch = watch;
  process.setUncaughtExceptionCaptureCallback((error) => {
    // Node goes on with its own work first.
    leave();
    watch.uncaught(error);
  });
}

/**
 * Lets the host's event loop turn once, for its timers, signals and I/O. Node then reports unhandled rejections; those of the
 * simulation go to `watch` alone.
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

// Taken now: a program may replace the globals.
const setHostImmediate = setImmediate;

/** Resolves once the host's event loop has turned. */
export function hostEvents(): Promise<void> {
  return new Promise((resolve) => setHostImmediate(resolve));
}

/** Marks the code that runs from now on as the host's. */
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

/** Makes a listener of a simulation run as code of the host: it may write a record to the real disk, say. */
export function outsider<A extends unknown[], R>(listener: (...news: A) => R): (...news: A) => R {
  // Listeners run for every event, so this avoids the closure that `outside` needs.
  return (...news) => {
    const before = THREAD.watch;
    THREAD.watch = null;
    try {
      return listener(...news);
    } finally {
      THREAD.watch = before;
    }
  };
}

/**
 * Waits until no other simulation runs in this thread, since nothing distinguishes their microtasks. Returns the function
 * that lets the next one begin.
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
