import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Kernel } from '../machine/kernel.ts';
import type { Modules } from '../modules/modules.ts';
import type { ProgramToRun } from '../process/program.ts';
import type { Untyped } from '../realm/internals.ts';
import type { BootingRealm, Realm } from '../realm/realm.ts';
import type { Thread, ThreadGroup, ThreadToRun } from '../threads/thread-group.ts';

/** A resource that a process has open, such as a socket, a listener or a signal handler. */
export interface Handle {
  /** Whether it keeps the process alive. */
  readonly keepsAlive: boolean;
  /**
   * Describes the work that the handle waits for while it keeps the process alive; null if it is idle, like a listening
   * socket. Default: an asynchronous call.
   */
  readonly awaits?: string | null;
  readonly isListening?: boolean;
  /** The signal that it handles, if it is a signal handler. */
  readonly signal?: number;
  onsignal?(signal: number): void;
  /** Closes the handle after the process has exited. */
  abandon(): void;
  /**
   * Closes the handle if it was opened on `machine`, whose programs a fault has killed. A process can hold handles on
   * other machines, since it may run code on their behalf.
   */
  lose?(machine: Kernel): void;
}

/** A simulated process, as seen by the bindings that replace Node's C++. */
export interface Owner {
  /** The machine on which the process runs, with its clocks. */
  readonly kernel: Kernel;
  /**
   * The machine whose network, files and host name the running code sees. It differs from `kernel` while the process
   * runs a test function on behalf of a host, so do not cache it. Sockets and open files stay on the machine where they
   * were opened.
   */
  readonly here: Kernel;
  /**
   * If a test function is running on behalf of a host, returns a predicate that checks whether the host has crashed since
   * this call.
   */
  readonly watchHostCrash?: (() => (() => boolean) | undefined) | undefined;
  readonly alive: boolean;
  /** Whether the program has started. False while Node's library is booting. */
  readonly hasBegun: boolean;
  readonly random: RandomStream;
  /** Incomplete while the library is booting. */
  readonly realm: BootingRealm & Partial<Realm>;
  readonly clock: OwnerClock;
  readonly loop: OwnerLoop;
  readonly async: OwnerAsync;
  readonly modules: Modules;
  readonly handles: Set<Handle>;
  readonly pid: number;
  readonly program: ProgramToRun;
  /** State shared by all threads of the process. */
  readonly group: ThreadGroup;
  /**
   * Runs `act` as a libuv callback, followed by all resulting ticks and microtasks. An exception becomes an uncaught
   * exception of the program. The call is deferred while the process is paused or busy, and dropped if it has exited.
   */
  enter<T>(act: () => T): T | undefined;
  /** Calls `enter` after `delay`, and keeps the process alive until then. */
  later(delay: Nanos, act: () => void): void;
  /**
   * Waits inside a system call until `done`, or for a random time, while other events run. Throws if the process is
   * killed meanwhile.
   */
  wait(done?: Nanos): void;
  /**
   * Blocks until `isOver` returns true, while other events run. Throws if the process is killed meanwhile. `call` names
   * the blocking function for messages.
   */
  block(call: string, isOver: () => boolean): void;
  /** Starts another thread of the process. `ended` is called with its exit code. */
  startThread(thread: ThreadToRun, program: ProgramToRun, ended: (code: number) => void): Thread;
  /**
   * Lets the real Node.js event loop run after each event of this process, for native code that schedules work there.
   */
  deferToHost(): void;
  /** Reports that the process listens on a port or path. */
  listening(): void;
  /**
   * Reports that the process used an unsupported feature. `feature` names the feature, or is null if a child process used
   * it. Many programs only probe for features, so `isMissed` is called after the current event to decide whether the
   * program needed it.
   */
  refused(feature: string | null, isMissed?: () => boolean): void;
  /** Records the unsupported API that a child process died of. */
  readonly refusals: { addOfChild(feature: string): void };
  /** Handles an uncaught exception or an unhandled rejection, which ends the process unless it has a handler. */
  fail(error: unknown, isRejection?: boolean): void;
  /** Ends the process, and throws to unwind its running code. */
  exit(code: number): never;
  print(stream: OutputStream, text: string, exact?: string): void;
  /** Sets the function that formats stack traces. */
  setStackDescriber(describer: Untyped): void;
  /** Sets the hooks that V8 calls when the program's promises are created and settled. */
  setPromiseHooks(hooks: readonly Untyped[]): void;
}

export type OutputStream = 'stdout' | 'stderr';

/** Clocks of a process. */
export interface OwnerClock {
  /** Time since the process started, on the machine's clock. Each read takes a microsecond. */
  monotonic(): Nanos;
  /** The machine's wall clock, in fractional ms since the epoch. */
  wall(): number;
  /** Start time of the current event, in whole ms since the process started. */
  loopTime(): number;
  /** Keeps the process busy for `duration`. */
  work(duration: Nanos): void;
  /** Counts a log write or clock read, and returns true if it takes no virtual time (see `MAX_FREE_CALLS`). */
  isFreeCall(): boolean;
  /** The simulator time at which the process finishes its current event. */
  readonly busyUntil: Nanos;
}

/** The part of the event loop that bindings use. */
export interface OwnerLoop {
  readonly immediateInfo: Uint32Array;
  readonly tickInfo: Uint8Array;
  readonly timerInfo: Int32Array;
  setTimerCallbacks(processImmediate: Untyped, processTimers: Untyped): void;
  setTickCallback(tick: Untyped): void;
  setRejectionCallback(callback: Untyped): void;
  /** Arms the single timer that drives all of the program's timers, `ms` from now. */
  schedule(ms: number): void;
  /** Sets whether timers keep the process alive. */
  refTimers(keepsAlive: boolean): void;
  /** Calls `act` within the current event, after all ticks and microtasks. */
  afterTicks(act: () => void): void;
}

/** Async context of handles and requests, for `AsyncLocalStorage` and `async_hooks`. */
export interface OwnerAsync {
  /** Saves the current async context for a handle or request, and returns that object. */
  captured<T extends object>(resource: T): T;
  /** Enters the process as a callback of `resource`, in the async context that was saved for it. */
  as<T>(resource: object, act: () => T): T | undefined;
}
