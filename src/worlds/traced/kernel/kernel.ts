import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Alarm } from '../../sim/event-queue.ts';
import type { SiteHub } from '../../sim/faults/site-hub.ts';
import type { NetworkStack } from '../../sim/sockets/network-stack.ts';
import type { SocketUser } from '../../sim/sockets/socket-user.ts';
import type { Description } from '../descriptors/description.ts';
import type { Mailboxes } from '../descriptors/mailboxes.ts';
import type { NamedPipe } from '../descriptors/named-pipe.ts';
import type { SignalDescription } from '../descriptors/signals.ts';
import type { DescriptorTable } from '../descriptors/table.ts';
import type { UnixDatagrams } from '../descriptors/unix-datagrams.ts';
import type { FileWatcher } from '../descriptors/watcher.ts';
import type { CreatedMappings } from '../disk/mappings.ts';
import type { VolatileFiles } from '../disk/volatile-files.ts';
import type { WrittenFiles } from '../disk/written-files.ts';
import type { FastPathScope, Instruction } from '../processors/processor.ts';
import type { Scheduler } from '../schedule/scheduler.ts';
import type { SharedPage } from '../trace/clock-page.ts';
import type { MapCode } from '../trace/fast-path-code.ts';
import type { CodeMapping } from '../trace/instructions.ts';
import type { AppliedPatches, ProgramSetup } from '../trace/launch.ts';
import type { Stop, Tracee } from '../trace/tracee.ts';
import type { MachineFiles } from './files/machine-files.ts';
import type { ResourceLimits } from './resource-limits.ts';
import type { RunState } from './run-state.ts';
import type { SemaphoreSets } from './semaphores.ts';
import type { Attachments, SharedSegments } from './shared-memory.ts';
import type { PendingSignals, Signal, SignalActions } from './signals.ts';
import type { Deadline } from './time/clock.ts';
import type { CpuTime } from './time/cpu-time.ts';
import type { TimeSlice } from './time-slice.ts';
import type { Credentials, Identity } from './users/credentials.ts';

/** Handler outcome: the real kernel executes the call. */
export const PASS_THROUGH = Symbol('answered by the real kernel');
/** Handler outcome: the thread blocks, and the handler runs again when the thread is woken. */
export const WAITS = Symbol('waits');
/** Handler outcome: the handler has already resumed or terminated the thread. */
export const HANDLED = Symbol('done');

export type Outcome = number | typeof PASS_THROUGH | typeof WAITS | typeof HANDLED;

/** A traced thread, as system call handlers see it. */
export interface Thread extends SocketUser {
  readonly process: Process;
  isServer: boolean;
  /** The virtual thread ID, which programs see. */
  readonly id: number;
  readonly tracee: Tracee;
  /** Credentials are per thread, so they may differ within a process (setuid(2)). */
  credentials: Credentials;
  readonly hasEnded: boolean;
  /** The number of the current system call. */
  readonly call: number;
  /** Whether the thread is blocked in a system call. */
  readonly isWaiting: boolean;
  /** Whether the blocked call's deadline has expired. */
  readonly hasTimedOut: boolean;
  /** Progress of a call that blocked halfway, such as the number of bytes written. */
  done: number;
  /** The journal position up to which changes are durable once the current sync completes. */
  mark: number;
  /** Address at which an interrupted call stores its remaining time, or 0. */
  remainingAddress: number;
  /** Resolution of the remaining time in ns: 1 for a `timespec`, 1,000 for a `timeval`. */
  remainingUnit: 1 | 1_000;
  /** Whether the call waits for the disk. Signals do not interrupt such a wait. */
  isSyncing: boolean;
  /** Whether a fault makes the current call fail with EIO. */
  mustFail: boolean;
  /** Cleans up when a signal interrupts the waiting call. Returns the call's partial result, or null if it has none. */
  onInterrupt: (() => number | null) | null;
  /** Mask of the signals that the thread waits for in sigtimedwait(2). */
  wanted: bigint;
  /** Address that the kernel zeroes when the thread exits (set_tid_address(2)), or 0. */
  clearChildTid: number;
  /** The emulated file description that the first argument refers to, if any. A blocked call keeps it even if another thread closes the descriptor. */
  readonly description: Description | undefined;
  /** Reads an argument as an unsigned number, such as an address or a size. */
  argument(i: number): number;
  /** Reads an argument as an `int`. */
  int(i: number): number;
  /** Reads an argument as a `long`, such as a file offset. */
  long(i: number): number;
  /** Reads the program's memory, up to the first unmapped byte. The next read overwrites the returned buffer. */
  read(address: number, length: number): Buffer;
  /** Copies the program's memory, or fails the call with EFAULT. */
  copy(address: number, length: number): Buffer;
  /** Reads an `int`, or fails the call with EFAULT. */
  readInt(address: number): number;
  /** Reads a `struct timespec` as a time span. Fails the call with EINVAL if it is not valid. */
  readDuration(address: number): Nanos;
  /** Reads a NUL-terminated string. Fails the call with EILSEQ if it is not UTF-8, as some file systems do for names. */
  text(address: number): string;
  write(address: number, bytes: Uint8Array): boolean;
  /** Writes to the program's memory, or fails the call with EFAULT. */
  put(address: number, bytes: Uint8Array): void;
  putInt(address: number, value: number): void;
  /**
   * Runs the current call, or `call`, to completion in the real kernel, with the arguments in `changed` replaced. Returns the result and restores
   * the registers. The call must not block, because no other thread runs meanwhile.
   */
  native(changed?: Readonly<Record<number, number>>, call?: number): number;
  /**
   * Whether the thread continues directly after the current call, whatever its outcome. `PASS_THROUGH` then gives the same run as
   * returning the result of `native`, and saves a ptrace stop.
   */
  readonly resumesAtOnce: boolean;
  /** Whether the real kernel has already executed the current call. */
  readonly wasExecuted: boolean;
  /** Whether the call site restores its path argument afterwards, so that the tracer may substitute another path. */
  readonly restoresPath: boolean;
  /** Passes the call to the real kernel with some arguments replaced, without a syscall-exit stop. */
  passWith(changed: Readonly<Record<number, number>>): typeof PASS_THROUGH;
  /** Runs execve(2) in the real kernel. The new program gets `credentials`. A numeric outcome is an errno. */
  execute(changed: Readonly<Record<number, number>>, credentials: Credentials): Outcome;
  /** Restarts the call after `delay`, although the real kernel has already executed it. */
  again(delay: Nanos): typeof HANDLED;
  /** Replaces the signal mask while the thread waits, as ppoll(2) does. `mask` is the new mask's address, or 0 to keep the current mask. */
  setTemporaryMask(mask: number): void;
  /** Whether a pending signal would interrupt a wait. */
  readonly isInterrupted: boolean;
  /** Pending signals that are directed at this thread. */
  readonly pending: PendingSignals;
  /** The signal mask. */
  readonly blocked: bigint;
  /** Signals that the program blocks, but that are unblocked while it waits for them in sigtimedwait(2). */
  readonly awaited: bigint;
  /** Interrupts the thread's wait because an unblocked signal has arrived. */
  attend(signal: number): void;
  /** Interrupts the thread's wait because a stop signal has stopped its process. */
  halt(): void;
  /** The deadline that the thread requested, if Momus has extended its short sleep (`short-sleeps.ts`). */
  requested: Deadline | null;
  /** Whether the thread's latest wait for a futex has timed out. */
  followsTimeout: boolean;
  /** Ends an overslept sleep at the requested deadline. */
  wakeOnTime(): void;
  /** Resumes the thread until its next system call, and schedules that call. */
  go(): void;
  /** Blocks the thread. The handler runs again when one of the descriptions may have changed or the deadline expires. */
  waitFor(descriptions: readonly Description[], deadline?: Deadline | null): typeof WAITS;
  /** Returns the call's deadline. Only the first result of `deadline` counts, because the handler of a blocking call runs several times. */
  within(deadline: () => Deadline | null): Deadline | null;
  /** Runs the blocked call's handler again, after a short delay. */
  wake(): void;
  /** Completes the blocked call with `result`. The thread resumes after a short delay. */
  finish(result: number): void;
}

/** Attempts of a process to use features that Momus does not support. */
export interface UnsupportedLog {
  /** Records an attempt and returns `errno`. `isEssential` is false if programs usually probe for the feature and have a fallback. */
  add(thread: Thread, what: string, errno: number, isEssential: boolean): number;
  /** Called before each system call. */
  onCall(thread: Thread): void;
  /** Records that a child has failed. `cause` is the unsupported feature that killed it, or null. */
  onChildFailed(cause: string | null): void;
}

/** A traced process: threads that share an address space and a descriptor table. */
export interface Process {
  readonly machine: Kernel;
  /** The virtual PID, which programs see. */
  readonly id: number;
  /** The PID in the real kernel. */
  readonly realId: number;
  readonly name: string;
  /** The name by which its program was started. */
  readonly program: string;
  /** Whether the program was started as `java`. */
  readonly isJvm: boolean;
  readonly unsupported: UnsupportedLog;
  /** The credentials of the main thread, which represent the process to other processes. */
  readonly credentials: Credentials;
  parent: Process | null;
  /** The parent's PID, or `Kernel.outerId` if the parent is outside the machine. */
  readonly parentId: number;
  /** The process group ID (setpgid(2)). */
  group: number;
  readonly threads: ReadonlySet<Thread>;
  readonly table: DescriptorTable;
  /** Whether this is a job's first process before its first execve(2). Its paths are still real paths. */
  readonly isNew: boolean;
  /** Whether the process has called execve(2) successfully since its creation. */
  readonly hasExecuted: boolean;
  /** The session ID (setsid(2)). */
  session: number;
  /** Children that have exited and have not been reaped yet (wait(2)), by PID. */
  readonly zombies: Map<number, Zombie>;
  readonly signals: Signals;
  /** The process that holds the file lock for which this process waits. */
  blockedByLockOf: Process | null;
  /** The parent-death signal, or 0 (PR_SET_PDEATHSIG in prctl(2)). */
  parentDeathSignal: number;
  /** Whether the process adopts its orphaned descendants (PR_SET_CHILD_SUBREAPER in prctl(2)). */
  isSubreaper: boolean;
  /** The process's signalfd(2) descriptions. */
  readonly signalReaders: Set<SignalDescription>;
  readonly processor: CpuTime;
  readonly limits: ResourceLimits;
  /** Whether reading the timestamp counter raises SIGSEGV (PR_SET_TSC). */
  isTscDisabled: boolean;
  /** Whether execve(2) can no longer grant privileges to the process or its children (PR_SET_NO_NEW_PRIVS). */
  hasNoNewPrivileges: boolean;
  readonly attached: Attachments;
  readonly mappings: CreatedMappings;
  /** The timers of setitimer(2): ITIMER_REAL, ITIMER_VIRTUAL and ITIMER_PROF. */
  readonly intervalTimers: readonly (ProcessTimer & { set(delay: Nanos, interval: Nanos): void })[];
  /** POSIX timers, by timer ID. */
  readonly timers: Map<number, ProcessTimer>;
  /** Called when the process execs or exits, to resume a parent that is suspended in vfork(2). */
  released: (() => void) | null;
  readonly instructions: ReadonlyMap<number, Instruction>;
  readonly page: SharedPage;
  /** Returns a seeded 32-bit random number. */
  randomNumber(): number;
  /** Registers a thread that the real kernel has created. It starts after a short delay. */
  newThread(tracee: Tracee): Thread;
  /** Registers a child process, which starts after a short delay. With `isSibling` (CLONE_PARENT), it gets this process's parent. */
  fork(tracee: Tracee, isSibling?: boolean): Thread;
  readonly timeSlice: TimeSlice;
  readonly job: {
    readonly isStopping?: boolean;
    readonly isCommand?: boolean | undefined;
    readonly isTool?: boolean;
    readonly preload?: string | undefined;
    lastCrash?: { readonly signal: number; readonly frames: readonly string[] };
    onOpen?(path: string): void;
  };
  /** The number of upcoming short sleeps that end on time (`short-sleeps.ts`). */
  punctualSleeps: number;
  /** Null unless the machine saves the stops of idle Go programs. */
  readonly sysmon: Sysmon | null;
  /** Starts a time slice before a thread resumes, by publishing the results that the fast path may use (`TimeSlice`). */
  begin(thread: Thread): void;
  /** Patches newly mapped code so that instructions that read time or randomness trap. `map` allocates memory for injected code. */
  onCode(mapping: CodeMapping, map: MapCode): void;
  /** Records that the pause instruction at this address is part of a spin loop. From now on, threads trap there. */
  trapPauseAt(pause: number): void;
  /** Reports that the process has started listening for remote connections. */
  listens(): void;
  /** Forwards a line that the process has written to its test. */
  says(line: string): void;
  /** Records an unsupported feature that the process may depend on. */
  miss(what: string): void;
  /** Waits for the first stop of a thread's execve(2). On success all other threads exit, and the calling thread becomes the main thread. */
  awaitExecution(by: Thread): { readonly thread: Thread; readonly stop: Stop };
  /** Returns the outcome of a failed execve(2). Kills a job's first process if it has no earlier program to return to. */
  onFailedExec(error: number): Outcome;
  /** Resets the process after a successful execve(2). Only the main thread remains. */
  onExec(equipment: AppliedPatches): void;
  /** Wakes the threads that are blocked in wait(2), because a child has changed state. */
  wakeChildWaiters(): void;
  readonly hasEnded: boolean;
  /** Terminates one thread (exit(2)). The other threads keep running. */
  leave(thread: Thread): void;
  /** Releases the robust futexes of all threads before the process exits. */
  releaseLocks(): void;
  /** Cleans up a process that the real kernel is already terminating. */
  end(code: number): void;
  /** Ends the process as if an unhandled signal had killed it. */
  dieOf(signal: number): void;
}

/** The signal state of a process. */
export interface Signals {
  readonly actions: SignalActions;
  /** Pending signals that are directed at the process. Any thread may take them. */
  readonly pending: PendingSignals;
  /** The signal that has stopped the process, or 0 if it is running. */
  readonly stoppedBy: number;
  /** A state change that the parent has not yet collected with wait(2). */
  news: 'stopped' | 'continued' | null;
  /** Thread events that are deferred until the process continues. */
  readonly postponed: (() => void)[];
  /** The numbers of the signals that the process's parent, or an earlier ancestor, has sent to it. */
  readonly fromAncestors: Set<number>;
  /** Sends a signal to the process, or to the thread `to`. Returns whether the signal was queued. */
  receive(signal: Signal, to?: Thread | null): boolean;
  /** Returns the next signal to deliver to a thread, or null. `blocked` overrides the thread's signal mask. */
  next(thread: Thread, blocked?: bigint): Signal | null;
  /** Like `next`, but also dequeues the signal. */
  take(thread: Thread, blocked?: bigint): Signal | null;
}

/** A process that has exited and that its parent has not reaped yet. */
export interface Zombie {
  readonly realId: number;
  /** Its identity at exit. */
  readonly identity: Identity;
  readonly group: number;
  /** The wait status (wait(2)). */
  readonly status: number;
  /** CPU time of the process and its children. */
  readonly used: Nanos;
}

/** A timer that sends signals (timer_create(2)). */
export interface ProcessTimer {
  /** The clock ID. */
  readonly clock: number;
  /** The period, or 0 for a one-shot timer. */
  readonly interval: Nanos;
  /** Time until the next expiry, or 0 if the timer is disarmed. */
  readonly left: Nanos;
  /** The number of extra expirations before the last signal was delivered. */
  readonly overruns: number;
  /** Arms the timer to expire after `delay`, and then every `interval` unless that is 0. */
  start(delay: Nanos, interval: Nanos): void;
  stop(): void;
}

/** The virtual kernel of one host, as system calls see it. */
export interface Kernel {
  readonly id: string;
  readonly fastPath: FastPathScope;
  /** Whether the calls on extended attributes fail with EOPNOTSUPP. */
  readonly refusesXattrs: boolean;
  readonly hostname: string;
  readonly network: NetworkStack;
  readonly files: MachineFiles;
  readonly disk: VolatileFiles;
  readonly writtenFiles: WrittenFiles;
  readonly page: SharedPage;
  readonly processes: ReadonlyMap<number, Process>;
  /** The PID that programs see for a process outside the machine: 1 for the fake init, or 0 if a program is PID 1, as in a container. */
  readonly outerId: number;
  /** RNG for scheduling jitter. */
  readonly schedule: RandomStream;
  readonly scheduler: Scheduler;
  /** See `Simulation.testsPowerLoss`. */
  readonly testsPowerLoss: boolean;
  /** RNG for the random numbers that programs request. */
  readonly random: RandomStream;
  readonly paused: boolean;
  /** Events that are deferred until the machine resumes. */
  readonly postponed: (() => void)[];
  readonly now: Nanos;
  /** The number of system calls so far. */
  readonly calls: number;
  /** Records the disk errors that a call does not return: those of AIO requests, and short writes. */
  readonly diskErrors: { noteResult(result: number, thread?: Thread): void };
  at(time: Nanos, act: () => void): Alarm;
  answer(thread: Thread): Outcome;
  /** Handles a free call, such as logging, which takes no virtual time and changes no state. Returns null for any other call. */
  answerFreeCall(thread: Thread): Outcome | null;
  /** Returns seeded random bytes for programs. */
  randomBytes(length: number): Uint8Array;
  /** Returns the data needed to set up a new program before its first instruction. */
  provision(credentials: Credentials): ProgramSetup;
  /** Translates a real PID or thread ID to the virtual ID. */
  idOf(real: number): number;
  /** Signals an untraced process, or a process group if `to` is negative. Returns false if there is no such target. */
  signalOthers(to: number, signal: number): boolean;
  /** Updates the clocks in the shared page, and returns the monotonic time. */
  showClock(): Nanos;
  /** Ends the fast-forwarding of `Repetition`, because a busy-waiting thread has paused instead. */
  endStreak(): void;
  /** Reports that a thread of the named process computes or spins without system calls. */
  onSpin(process: string): void;
  /** Reports that the named process used an unsupported feature. */
  onRefusal(process: string, what: string): void;
  /** Called with the real path that a process is about to execute. The file may not exist. */
  readonly onExecute: ((path: string) => void) | undefined;
  /** Draws the virtual duration of a time slice that started at the monotonic time `began`. */
  ranFor(began: Nanos): Nanos;
  /** The number of clock reads by the running thread since the monotonic time `began`. */
  clockReadsSince(began: Nanos): number;
  /** Reads a clock as a `struct timespec`. */
  readClock(clock: number): Buffer;
  /** Converts a delay on the machine's clock to a deadline. */
  after(delay: Nanos): Deadline;
  /** Converts an absolute `struct timespec` on a clock to a deadline. */
  when(clock: number, time: Buffer): Deadline;
  /** The true time until a deadline, or 0 if it has passed. */
  trueTimeUntil(deadline: Deadline): Nanos;
  readonly futexes: FutexCalls;
  readonly runState: RunState;
  /** The busy loops that wait for something to change. */
  readonly busyLoops: Set<{ wake(): void }>;
  readonly sites: SiteHub | undefined;
  /** Null if programs see the real CPU. */
  readonly cpuid: { onLibrary(process: Process): void } | null;
  /** Unix datagram sockets, by address. */
  readonly mailboxes: Mailboxes<UnixDatagrams>;
  /** FIFOs, by inode. */
  readonly pipes: Map<string, NamedPipe>;
  /** The machine's inotify instances. */
  readonly watchers: Set<FileWatcher>;
  /** The inotify(7) cookie of the most recent rename. */
  lastRenameCookie: number;
  readonly sharedMemory: SharedSegments;
  readonly semaphores: SemaphoreSets;
}

/** The key of a futex: a process and an address, or a shared memory object and an offset. */
export interface FutexKey {
  readonly memory: object;
  readonly at: number;
}

/** The futex wait queue (futex(2)). Addresses are in the calling thread's address space. */
export interface FutexCalls {
  add(waiter: {
    readonly thread: Thread;
    readonly place: FutexKey;
    readonly bits: number;
    /** The result of the waiter's call when it is woken. */
    readonly result: number;
  }): void;
  isWaiting(thread: Thread): boolean;
  remove(thread: Pick<Thread, 'id'>): void;
  /** Returns the key of a futex that may be in shared memory. */
  placeOf(thread: Thread, address: number): FutexKey;
  /** Wakes up to `limit` waiters in FIFO order, and returns how many it woke. */
  wake(
    thread: Thread,
    address: number,
    limit: number,
    options?: { readonly isPrivate?: boolean; readonly bits?: number },
  ): number;
  /** Returns the waiters in FIFO order. */
  waitingAt(thread: Thread, address: number, isPrivate: boolean): readonly Thread[];
  /** Requeues up to `limit` waiters to another address, and returns how many it moved. */
  move(thread: Thread, from: number, to: number, limit: number, isPrivate: boolean): number;
}

/** Recognizes the sysmon thread of a Go program (`go-sysmon.ts`). */
export interface Sysmon {
  /** Null until sysmon has been seen, and in any other program. */
  readonly thread: Thread | null;
  /** Call this when a thread begins a relative sleep. Returns whether the thread is sysmon. */
  onSleep(thread: Thread, duration: Nanos): boolean;
  /** Call this when a short sleep ends. Returns whether the thread should go on sleeping. */
  skipsWakeUp(thread: Thread): boolean;
  /** The time for which an epoll_wait(2) with this timeout blocks. */
  pollTimeout(thread: Thread, timeout: Nanos): Nanos;
}
