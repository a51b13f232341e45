import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Kernel } from '../machine/kernel.ts';
import type { Modules } from '../modules/modules.ts';
import type { ProgramToRun } from '../process/program.ts';
import type { Untyped } from '../realm/internals.ts';
import type { Realm, YoungRealm } from '../realm/realm.ts';
import type { Thread, ThreadGroup, ThreadToRun } from '../threads/thread-group.ts';

/** Something that a process has open: a socket, a listener, a signal handler. */
export interface Handle {
  /** Whether it keeps the process alive. */
  readonly keepsAlive: boolean;
  /** The work that it waits for while it keeps the process alive; null if it is idle, as a listening socket is. Default: an asynchronous call. */
  readonly awaits?: string | null;
  /** Signal that it handles. */
  readonly signal?: number;
  onsignal?(signal: number): void;
  /** Closes it when the process has ended. */
  abandon(): void;
  /** Closes it if it was opened on `machine`, whose programs a fault has killed: a process may run code on behalf of other machines. */
  lose?(machine: Kernel): void;
}

/** A simulated process, as the bindings that replace Node's C++ in it use it. */
export interface Owner {
  /** Machine that it runs on, with its clocks. */
  readonly kernel: Kernel;
  /**
   * Machine whose network, files and name its code sees now. That is another one while the process runs a function of a test on
   * behalf of a host. It changes, so it must not be cached; sockets and open files stay where they were made.
   */
  readonly here: Kernel;
  /** For a function of a test that runs now on behalf of a host: returns a test of whether that host was killed since. */
  readonly cutOff?: (() => (() => boolean) | undefined) | undefined;
  readonly alive: boolean;
  /** Whether its program runs, and not only Node's library starts. */
  readonly hasBegun: boolean;
  readonly random: RandomStream;
  /** Incomplete while the library starts. */
  readonly realm: YoungRealm & Partial<Realm>;
  readonly clock: OwnerClock;
  readonly loop: OwnerLoop;
  readonly async: OwnerAsync;
  readonly modules: Modules;
  readonly handles: Set<Handle>;
  readonly pid: number;
  readonly program: ProgramToRun;
  /** State that it shares with the other threads of its process. */
  readonly group: ThreadGroup;
  /**
   * Calls `act` as a callback of libuv, and then runs all microtasks and ticks that follow from it. Exceptions are uncaught ones of
   * the program. The call is put off while the process is paused or busy, and dropped once it has ended.
   */
  enter<T>(act: () => T): T | undefined;
  /** Enters the process after `delay`. Until then the request keeps the process alive. */
  later(delay: Nanos, act: () => void): void;
  /**
   * Waits within a system call, while other events happen: until `done`, or for a drawn time. Throws if one of them has ended the
   * process.
   */
  wait(done?: Nanos): void;
  /**
   * Blocks until `isOver`, while other events happen. Throws if one of them has ended the process. `call`: name of the function that waits, for
   * messages.
   */
  block(call: string, isOver: () => boolean): void;
  /** Starts another thread of the process. `ended` is called with its exit code. */
  startThread(thread: ThreadToRun, program: ProgramToRun, ended: (code: number) => void): Thread;
  /** Lets the event loop of the real Node process turn after each event of this one, for native code that leaves work to it. */
  deferToHost(): void;
  /** Reports that it listens at a port or path. */
  listening(): void;
  /**
   * Reports that the simulator has refused it something. Many programs only try whether that is there: `isMissed` is asked once the event is over, and
   * says whether this one can't do without. `what`: the feature, or null if a child process used it.
   */
  refused(what: string | null, isMissed?: () => boolean): void;
  /** Receives the unsupported API of which a child process died. */
  readonly refusals: { addOfChild(what: string): void };
  /** Handles an uncaught exception or an unhandled rejection, which ends the process unless it has a handler. */
  fail(error: unknown, isRejection?: boolean): void;
  /** Ends the process. Throws, so that its running code is left. */
  exit(code: number): never;
  print(stream: OutputStream, text: string): void;
  /** Sets the function that makes the text of a stack. */
  setStackDescriber(describer: Untyped): void;
  /** Sets the functions that V8 calls when the program's promises are made and settled. */
  setPromiseHooks(hooks: readonly Untyped[]): void;
}

export type OutputStream = 'stdout' | 'stderr';

/** Clocks of a process. */
export interface OwnerClock {
  /** Elapsed time since the process began, by the machine's clock, ns. Reading it takes a microsecond. */
  monotonic(): Nanos;
  /** Time of day by the machine's clock, ms since 1970, with a fraction. */
  wall(): number;
  /** Time at which the present event began, whole ms since the process began. */
  loopTime(): number;
  /** Makes the process busy for so long. */
  work(duration: Nanos): void;
  /** Counts something printed, or a look at a clock, and says whether it takes no time (`FREE_LOOKS`). */
  isFreeLook(): boolean;
  /** True time at which the process is done with its present event. */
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
  /** Sets the one timer that serves all of the program's, ms from now. */
  schedule(ms: number): void;
  /** Sets whether timers keep the process alive. */
  refTimers(keepsAlive: boolean): void;
  /** Calls `act` in the present event, after all ticks and microtasks. */
  afterTicks(act: () => void): void;
}

/** Async context of handles and requests, for `AsyncLocalStorage` and `async_hooks`. */
export interface OwnerAsync {
  /** Keeps the present context for this handle or request. Returns the same object. */
  captured<T extends object>(resource: T): T;
  /** Enters the process as a callback of this resource, in the context in which it was made. */
  as<T>(resource: object, act: () => T): T | undefined;
}
