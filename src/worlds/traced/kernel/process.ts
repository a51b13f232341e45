import { CRASH_SIGNALS } from '../../../../histories/excuses.ts';
import { outside } from '../../../core/determinism/thread-state.ts';
import { ProcessMemory } from '../../local/clock/process-memory.ts';
import { hasSyncErrors } from '../calls/files/sync-errors.ts';
import type { Breakpoints } from '../coverage/breakpoints.ts';
import { Pidfd } from '../descriptors/pidfd.ts';
import type { SignalDescription } from '../descriptors/signals.ts';
import { DescriptorTable } from '../descriptors/table.ts';
import { CreatedMappings } from '../disk/mappings.ts';
import type { Instruction } from '../processors/processor.ts';
import type { SharedPage } from '../trace/clock-page.ts';
import { startCpuTicks } from '../trace/cpu-ticks.ts';
import { installFastPath, type MapCode } from '../trace/fast-path-code.ts';
import { type CodeMapping, recordSpinLoop, replaceInstructions } from '../trace/instructions.ts';
import type { AppliedPatches } from '../trace/launch.ts';
import { codeWriter } from '../trace/launch.ts';
import { kill as sendSignal, yieldCpu } from '../trace/libc.ts';
import type { Stop, Tracee } from '../trace/tracee.ts';
import { ERRNO } from './errno.ts';
import { INIT } from './files/process-files.ts';
import type { Futexes } from './futexes.ts';
import { WAITING_FOR_CHILDREN } from './interruptions.ts';
import { crashFramesOf, type Job } from './job.ts';
import {
  HANDLED,
  type Kernel,
  type Outcome,
  type Process,
  type ProcessTimer,
  type Thread,
  type Zombie,
} from './kernel.ts';
import { endAll, notifyParent, reparentChildren } from './orphans.ts';
import { ProcessSignals } from './process-signals.ts';
import { executableOf, startedAs } from './program-names.ts';
import { enforcedBy, type Limits, PROCESS_LIMIT, ResourceLimits } from './resource-limits.ts';
import { releaseLocks } from './robust-list.ts';
import type { Attachments } from './shared-memory.ts';
import { SIGALRM, SIGKILL, SIGPROF, SIGVTALRM, SignalActions, WCOREFLAG } from './signals.ts';
import { LinuxThread } from './thread.ts';
import { enforceCpuLimit } from './time/cpu-limit.ts';
import { CpuTime } from './time/cpu-time.ts';
import { GoSysmon } from './time/go-sysmon.ts';
import { IntervalTimer } from './time/timers.ts';
import { SLOW_PATH_ODDS, TimeSlice } from './time-slice.ts';
import { UnsupportedCalls } from './unsupported-calls.ts';
import { type Credentials, identityOf } from './users/credentials.ts';

const CLOCK_REALTIME = 0;
const CLOCK_PROCESS_CPUTIME_ID = 2;

/** The files of glibc that implement threads. */
const C_LIBRARY = /\/lib(?:c|pthread)(?:\.so\.\d|-[\d.]+\.so)$/;

/** Explanations of the common errors of execve(2). */
const EXEC_ERRORS: Readonly<Record<number, string>> = {
  [ERRNO.ENOENT]: 'it is missing, or the interpreter that it names',
  [ERRNO.ENOEXEC]: 'it is neither a program for this machine nor a script whose first line begins with #!',
  [ERRNO.EACCES]: 'it is not an executable file',
};
/** The exit code that shells use for a command that cannot run. */
export const EXIT_CANNOT_RUN = 127;

/** The kernel, with the parts that processes need only when they start and exit. */
export interface ProcessKernel extends Kernel {
  readonly processes: Map<number, LinuxProcess>;
  readonly futexes: Futexes;
  readonly parksSysmon: boolean;
  /** Allocates a virtual PID or thread ID. `isFirst` requests PID 1. */
  newId(real: number, isFirst?: boolean): number;
  /** Resource limits of each job's first process, in addition to the defaults. */
  readonly limits: Limits;
  /** Extra supplementary groups of each job's first process. */
  readonly groups: readonly number[];
  /** Called when the first process of a job has ended. `cause` is the unsupported feature that killed it, or null. */
  jobEnded(job: Job, code: number, cause: string | null): void;
}

/** A traced process. */
export class LinuxProcess implements Process {
  readonly machine: ProcessKernel;
  readonly id: number;
  realId: number;
  readonly job: Job;
  program: string;
  /** The script of an interpreter. Empty for any other program. */
  script: string;
  parent: Process | null;
  group: number;
  session: number;
  readonly table: DescriptorTable;
  readonly threads = new Set<LinuxThread>();
  readonly zombies = new Map<number, Zombie>();
  readonly signals: ProcessSignals;
  blockedByLockOf: LinuxProcess | null = null;
  parentDeathSignal = 0;
  isSubreaper = false;
  readonly signalReaders = new Set<SignalDescription>();
  /** Patched instructions that read time or randomness, by address. */
  instructions: Map<number, Instruction>;
  readonly timeSlice: TimeSlice;
  punctualSleeps = 0;
  sysmon: GoSysmon | null = null;
  private hasFastPath: boolean;
  private breakpoints: Breakpoints | null;
  readonly processor = new CpuTime();
  readonly limits: ResourceLimits;
  readonly attached: Attachments;
  readonly mappings = new CreatedMappings();
  readonly intervalTimers: readonly IntervalTimer[] = [
    new IntervalTimer(this, CLOCK_REALTIME, SIGALRM),
    new IntervalTimer(this, CLOCK_PROCESS_CPUTIME_ID, SIGVTALRM),
    new IntervalTimer(this, CLOCK_PROCESS_CPUTIME_ID, SIGPROF),
  ];
  readonly timers = new Map<number, ProcessTimer>();
  readonly unsupported: UnsupportedCalls = new UnsupportedCalls(this);
  hasEnded = false;
  hasExecuted = false;
  isNew: boolean;
  isTscDisabled: boolean;
  hasNoNewPrivileges: boolean;
  released: (() => void) | null = null;
  private stopTicks: (() => void) | null = null;
  /** The main thread. It is kept until the last thread has exited. */
  private readonly leader: LinuxThread;

  constructor(
    machine: ProcessKernel,
    tracee: Tracee,
    job: Job,
    parent: LinuxProcess | null = null,
    table = parent?.table.fork() ?? new DescriptorTable(),
  ) {
    this.machine = machine;
    const isFirst = parent === null && (job.isFirst ?? false);
    this.id = machine.newId(tracee.tid, isFirst);
    this.realId = tracee.tid;
    this.job = job;
    this.program = parent?.program ?? job.name;
    this.script = parent?.script ?? '';
    this.parent = parent;
    this.isNew = parent === null;
    this.group = parent?.group ?? this.id;
    this.session = parent?.session ?? this.id;
    this.signals = new ProcessSignals(this, parent?.signals.actions.fork() ?? new SignalActions(isFirst));
    this.table = table;
    this.limits =
      parent?.limits.fork() ?? new ResourceLimits([...PROCESS_LIMIT, ...enforcedBy('momus', machine.limits)]);
    this.attached = new Map(parent?.attached);
    this.isTscDisabled = parent?.isTscDisabled ?? false;
    this.hasNoNewPrivileges = parent?.hasNoNewPrivileges ?? false;
    this.instructions = new Map(parent?.instructions);
    this.hasFastPath = parent?.hasFastPath ?? false;
    this.breakpoints = tracee.traps = parent?.breakpoints?.fork() ?? null;
    this.timeSlice = new TimeSlice(machine.page, table, machine.fastPath, {
      wake: (address, limit) => void machine.futexes.wake(this.leader, address, limit, { isPrivate: true }),
      sleepsOf: (id) =>
        this.sysmon?.thread ? (id === this.sysmon.thread.id ? this.punctualSleeps : 0) : null,
      slept: (count) => void (this.punctualSleeps -= count),
    });
    this.timeSlice.queuesWakes = parent?.timeSlice.queuesWakes ?? false;
    this.leader = new LinuxThread(this, this.id, tracee);
    this.threads.add(this.leader);
    machine.processes.set(this.id, this);
    enforceCpuLimit(this);
  }

  get parentId(): number {
    return this.parent?.id ?? this.machine.outerId;
  }

  /** The state of the main thread, as /proc shows it. */
  get state(): 'R' | 'S' | 'T' {
    if (this.signals.stoppedBy !== 0) return 'T';
    return this.leader.isWaiting || this.leader.hasEnded ? 'S' : 'R';
  }

  /** Maps virtual thread IDs to real thread IDs. */
  get threadIds(): ReadonlyMap<number, number> {
    return new Map([...this.threads].map(({ id, tracee }) => [id, tracee.tid]));
  }

  get credentials(): Credentials {
    return this.leader.credentials;
  }

  get masks(): Readonly<Record<string, bigint>> {
    const { actions, pending } = this.signals;
    const { pending: threadPending, blocked } = this.leader;
    const { ignored: SigIgn, caught: SigCgt } = actions.masks;
    const signals = { SigPnd: threadPending.mask, ShdPnd: pending.mask, SigBlk: blocked, SigIgn, SigCgt };
    if (this.machine.files.owners === null) return signals;
    const { inheritable, permitted, effective, bounding, ambient } = this.credentials.capabilities;
    return {
      ...signals,
      CapInh: inheritable,
      CapPrm: permitted,
      CapEff: effective,
      CapBnd: bounding,
      CapAmb: ambient,
    };
  }

  get page(): SharedPage {
    return this.machine.page;
  }

  randomNumber(): number {
    return this.machine.random.uint32();
  }

  onCode(mapping: CodeMapping, map?: MapCode): void {
    const memory = new ProcessMemory(this.realId, null);
    if (map !== undefined) this.breakpoints?.onMapped(mapping, memory);
    const write = codeWriter(memory, this.breakpoints);
    for (const [at, instruction] of replaceInstructions(mapping, write, this.machine.runState.waits))
      this.instructions.set(at, instruction);
    const scope = this.timeSlice.queuesWakes && C_LIBRARY.test(mapping.path) ? 'jvm' : this.machine.fastPath;
    if (map !== undefined && installFastPath(mapping, map, write, scope)) this.hasFastPath = true;
    memory.close();
  }

  trapPauseAt(pause: number): void {
    outside(() => {
      const mapping = recordSpinLoop(this.realId, pause, this.machine.runState.waits);
      if (mapping !== null) this.onCode(mapping);
    });
  }

  get name(): string {
    return this.job.name;
  }

  get isJvm(): boolean {
    return this.program === 'java';
  }

  get executable(): string {
    const [thread = this.leader] = this.threads;
    return executableOf(thread.tracee.tid);
  }

  get firstThread(): LinuxThread {
    return this.leader;
  }

  newThread(tracee: Tracee): LinuxThread {
    tracee.traps = this.breakpoints;
    const thread = new LinuxThread(this, this.machine.newId(tracee.tid), tracee);
    this.threads.add(thread);
    if (this.threads.size === 2) this.machine.runState.noteThreads(this);
    this.watchCpu(true);
    thread.begin();
    return thread;
  }

  /** Starts or stops the CPU-time ticks that detect threads spinning while they wait for each other. */
  watchCpu(isOn: boolean): void {
    if (isOn && this.threads.size > 1) this.stopTicks ??= startCpuTicks(this.realId);
    if (isOn) return;
    this.stopTicks?.();
    this.stopTicks = null;
  }

  fork(tracee: Tracee, isSibling = false): LinuxThread {
    const child = new LinuxProcess(this.machine, tracee, this.job, this);
    if (isSibling) child.parent = this.parent;
    child.firstThread.begin();
    return child.firstThread;
  }

  begin(thread: Thread): void {
    const { machine } = this;
    if (!this.hasFastPath) return;
    const stops = machine.scheduler.betweenInstructions || machine.schedule.int(SLOW_PATH_ODDS) === 0;
    this.timeSlice.begin(thread.id, stops, machine.watchers.size > 0 || this.isWatchedByDisk);
  }

  /** Whether the disk model must see this process's reads and closes of real files. */
  private get isWatchedByDisk(): boolean {
    return this.machine.disk.needsStops || hasSyncErrors(this);
  }

  awaitExecution(by: Thread): { readonly thread: Thread; readonly stop: Stop } {
    const { leader } = this;
    if (this.threads.size === 1 && by === leader) return { thread: by, stop: by.tracee.wait() };
    for (;;) {
      for (const { tracee } of this.threads)
        if (tracee !== by.tracee && tracee !== leader.tracee) tracee.poll();
      const ends = [by, leader].map((thread) => ({ thread, stop: thread.tracee.poll() }));
      for (const { thread, stop } of ends) if (stop !== null && stop !== 'ended') return { thread, stop };
      if (ends.every(({ stop }) => stop === 'ended')) return { thread: leader, stop: 'ended' };
      yieldCpu();
    }
  }

  onFailedExec(error: number): Outcome {
    const { hasExecuted, job, leader, machine } = this;
    if (hasExecuted || job.process !== this) return error;
    const path = machine.files.seen(leader.text(leader.argument(0)));
    job.onOutput('stderr', `${path} can't be run: ${EXEC_ERRORS[error] ?? `errno ${-error}`}\n`);
    sendSignal(this.realId, SIGKILL);
    this.end(EXIT_CANNOT_RUN);
    return HANDLED;
  }

  onExec({ instructions, hasFastPath, breakpoints }: AppliedPatches): void {
    const { leader } = this;
    for (const thread of this.threads) {
      thread.settle();
      thread.hasEnded = thread !== leader;
      if (thread !== leader) this.machine.futexes.remove(thread);
    }
    this.threads.clear();
    this.threads.add(leader);
    leader.hasEnded = false;
    this.hasExecuted = true;
    const { program, script } = startedAs(this.realId);
    this.program = program;
    this.script = script;
    this.timeSlice.queuesWakes = this.isJvm && this.machine.fastPath !== 'sockets';
    this.isNew = false;
    this.machine.runState.afterExec?.();
    this.detachAll();
    this.instructions = instructions;
    this.hasFastPath = hasFastPath;
    this.breakpoints = leader.tracee.traps = breakpoints;
    this.sysmon = this.machine.parksSysmon ? new GoSysmon() : null;
    this.table.onExec();
    this.signals.actions.onExec();
    this.stopTimers();
    this.release();
  }

  listens(): void {
    this.job.onListening?.();
  }

  says(line: string): void {
    this.job.onLine?.(line);
  }

  miss(what: string): void {
    this.job.missed ??= new Set();
    this.job.missed.add(what);
    this.machine.onRefusal(this.name, what);
  }

  wakeChildWaiters(): void {
    for (const thread of this.threads) if (WAITING_FOR_CHILDREN.has(thread.call)) thread.wake();
  }

  releaseLocks(): void {
    for (const thread of this.threads) releaseLocks(thread);
  }

  leave(thread: LinuxThread): void {
    const code = thread.int(0) & 0xff;
    releaseLocks(thread);
    thread.tracee.resumeWithoutWaiting();
    // The real kernel reports the main thread's exit only after all other threads have exited.
    if (thread !== this.leader) thread.tracee.waitForEnd();
    this.forget(thread);
    if (this.threads.size === 0) this.end(code);
  }

  dieOf(signal: number): void {
    this.releaseLocks();
    sendSignal(this.realId, SIGKILL);
    this.end(128 + signal, signal);
  }

  /** `signal` replaces the signal that has really killed the process. */
  end(code: number, signal?: number): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    const { machine, leader, parent } = this;
    for (const thread of this.threads) {
      if (thread !== leader) thread.tracee.waitForEnd();
      thread.settle();
      thread.hasEnded = true;
    }
    leader.tracee.waitForEnd();
    if (signal !== undefined) leader.tracee.status = signal;
    machine.runState.afterEnd?.(this, leader.tracee.status);
    this.threads.clear();
    this.watchCpu(false);
    for (const timer of this.intervalTimers) timer.stop();
    this.stopTimers();
    machine.processes.delete(this.id);
    machine.futexes.forget(this);
    for (const set of machine.semaphores.values()) set.undo(this.id);
    machine.disk.noteCloses();
    this.table.closeRange(0, Number.POSITIVE_INFINITY);
    this.detachAll();
    this.release();
    if (this.id === INIT) endAll([...machine.processes.values()]);
    reparentChildren(this);
    Pidfd.notifyExit(this);
    const cause = this.unsupported.onExit(code, this.job.finalOutput);
    if (this.job.process === this) machine.jobEnded(this.job, code, cause);
    else this.reportCrash(leader.tracee.status & 0x7f, cause);
    if (parent === null) return;
    if (code !== 0) parent.unsupported.onChildFailed(cause);
    const dumps = this.limits.dumps(leader.tracee.status & 0x7f);
    const status = leader.tracee.status | (dumps ? WCOREFLAG : 0);
    notifyParent(parent, this.id, {
      realId: this.realId,
      identity: identityOf(this),
      group: this.group,
      status,
      used: this.processor.used + this.processor.ofChildren,
    });
  }

  private reportCrash(signal: number, unsupported: string | null): void {
    if (!CRASH_SIGNALS.has(signal)) return;
    const isSignalledByParent = this.signals.fromAncestors.has(signal);
    const frames = crashFramesOf(this.job, 128 + signal);
    this.job.onChildCrash?.({ signal, frames, isSignalledByParent, unsupported });
  }

  private forget(thread: LinuxThread): void {
    thread.settle();
    thread.hasEnded = true;
    this.threads.delete(thread);
    const [other] = this.threads;
    if (thread.clearChildTid !== 0 && other !== undefined)
      this.machine.futexes.wake(other, thread.clearChildTid, 1);
  }

  /** Detaches all shared memory segments. */
  private detachAll(): void {
    if (this.attached.size === 0) return;
    this.attached.clear();
    this.machine.sharedMemory.forgetUnused();
  }

  private stopTimers(): void {
    for (const timer of this.timers.values()) timer.stop();
    this.timers.clear();
  }

  private release(): void {
    const { released } = this;
    this.released = null;
    released?.();
  }
}
