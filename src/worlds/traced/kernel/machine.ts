import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TOLERATED_CALLS } from '../../../../histories/recorded-texts.ts';
import { outside } from '../../../core/determinism/thread-state.ts';
import { type ClockState, driftClock, trueClock } from '../../../core/faults/clock.ts';
import { drawLatency, type Latency } from '../../../core/faults/latency.ts';
import { emulatesCpu } from '../../../core/runtime/cpu-model.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { uuidOf } from '../../../core/world/uuid.ts';
import { diagnosisLine } from '../../servers/unsupported-features.ts';
import type { Alarm } from '../../sim/event-queue.ts';
import { MAX_FREE_CALLS } from '../../sim/free-calls.ts';
import type { Machine } from '../../sim/machine.ts';
import type { NetworkStack } from '../../sim/sockets/network-stack.ts';
import type { Traffic } from '../../sim/traffic.ts';
import { answerCall } from '../calls/answer.ts';
import { coverCall } from '../calls/coverage.ts';
import { answerFreeCall } from '../calls/free-calls.ts';
import { Mailboxes } from '../descriptors/mailboxes.ts';
import type { NamedPipe } from '../descriptors/named-pipe.ts';
import { randomBytes } from '../descriptors/small.ts';
import type { UnixDatagrams } from '../descriptors/unix-datagrams.ts';
import type { FileWatcher } from '../descriptors/watcher.ts';
import { forgetOpenStates } from '../disk/open-state.ts';
import { isExecutable } from '../disk/real-files.ts';
import type { VolatileFiles } from '../disk/volatile-files.ts';
import { WrittenFiles } from '../disk/written-files.ts';
import type { FastPathScope } from '../processors/processor.ts';
import { SIGNAL_FRAME_BYTES } from '../processors/x86-64/cpuid.ts';
import { Scheduler } from '../schedule/scheduler.ts';
import { forgetBorrowedFiles } from '../trace/borrowed-file.ts';
import { SharedPage } from '../trace/clock-page.ts';
import { ALL_CLOSED, type Command, type NondeterminismSource, type ProgramSetup } from '../trace/launch.ts';
import { SHARED_BYTES } from '../trace/shared-page-layout.ts';
import { CpuidWindow } from './cpuid-window.ts';
import { DiskErrorWatch } from './disk-error-watch.ts';
import { MachineFiles } from './files/machine-files.ts';
import { INIT } from './files/process-files.ts';
import { socketFiles } from './files/socket-files.ts';
import { firstProcess } from './first-process.ts';
import { Futexes } from './futexes.ts';
import type { Job } from './job.ts';
import type { Outcome, Thread } from './kernel.ts';
import { diskOf } from './machine-disk.ts';
import type { MachineOptions, Pace, SimulationContext } from './machine-options.ts';
import { endAll } from './orphans.ts';
import { EXIT_CANNOT_RUN, type LinuxProcess, type ProcessKernel } from './process.ts';
import { startName } from './program-names.ts';
import type { Limits } from './resource-limits.ts';
import { type RunState, runStateOf } from './run-state.ts';
import { SemaphoreSets } from './semaphores.ts';
import { SharedSegments } from './shared-memory.ts';
import { type Deadline, MachineClock } from './time/clock.ts';
import { Repetition } from './time/repetition.ts';
import type { Credentials } from './users/credentials.ts';

/** Delay between starting a command and its first instruction. */
const START_LATENCY: Latency = { base: 1_000_000, tail: 2_000_000 };

const DEFAULT_PACE: Pace = { clockRead: 100, call: 400, jitter: 800 };

/** One time slice in `HICCUP_ODDS` takes up to `MAX_HICCUP` ns longer, as if the CPU had other work. */
const HICCUP_ODDS = 64;
const MAX_HICCUP = 100_000;

/** Traced calls are slow, so the simulation yields to Node.js's event loop at this interval to let the run report progress. */
const CALLS_PER_YIELD = 1_000;

/**
 * The virtual kernel of one host. It runs unmodified Linux programs on real files in a private directory, and emulates every system
 * call whose result could differ between runs.
 */
export class VirtualKernel implements Machine, ProcessKernel {
  readonly id: string;
  readonly hostname: string;
  readonly limits: Limits;
  readonly groups: readonly number[];
  readonly network: NetworkStack;
  readonly page: SharedPage;
  readonly fastPath: FastPathScope;
  readonly parksSysmon: boolean;
  readonly refusesXattrs: boolean;
  readonly processes = new Map<number, LinuxProcess>();
  readonly futexes = new Futexes();
  readonly busyLoops: ProcessKernel['busyLoops'] = new Set();
  readonly runState: RunState;
  readonly cpuid: CpuidWindow | null;
  readonly mailboxes = new Mailboxes<UnixDatagrams>(() => this.network.unix.files);
  readonly pipes = new Map<string, NamedPipe>();
  readonly watchers = new Set<FileWatcher>();
  lastRenameCookie = 0;
  readonly sharedMemory: SharedSegments;
  readonly semaphores = new SemaphoreSets();
  readonly schedule: RandomStream;
  readonly scheduler: Scheduler;
  readonly random: RandomStream;
  gone = false;
  paused = false;
  /** Commands that have not ended. */
  private readonly jobs = new Set<Job>();
  postponed: (() => void)[] = [];
  readonly disk: VolatileFiles;
  readonly files: MachineFiles;
  readonly writtenFiles: WrittenFiles;
  calls = 0;
  readonly diskErrors: DiskErrorWatch = new DiskErrorWatch(() => this.now);
  private readonly repetition = new Repetition();
  private callTrigger: { readonly calls: number; readonly action: () => void } | null = null;
  private readonly sim: SimulationContext;
  private readonly clocks: MachineClock;
  private readonly restart: () => void;
  private readonly onKill: () => void;
  readonly onSpin: (process: string) => void;
  readonly onRefusal: (process: string, what: string) => void;
  readonly onExecute: MachineOptions['onExecute'];
  private readonly open: ReadonlySet<NondeterminismSource>;
  private readonly pace: Pace;
  private readonly hasNoSites: boolean;
  private readonly newNumber: () => number;
  readonly signalOthers: (to: number, signal: number) => boolean;
  private readonly virtualIds = new Map<number, number>();

  constructor(sim: SimulationContext, options: MachineOptions) {
    const { name, network, random, date, folder, root, restart, onKill, onSpin } = options;
    this.sim = sim;
    this.runState = runStateOf(sim);
    this.runState.kernels.push(this);
    this.cpuid = emulatesCpu() ? new CpuidWindow() : null;
    this.onSpin = onSpin ?? (() => {});
    this.onRefusal = options.onRefusal ?? (() => {});
    this.onExecute = options.onExecute;
    this.open = options.open ?? ALL_CLOSED;
    this.pace = options.pace ?? DEFAULT_PACE;
    this.hasNoSites = options.hasNoSites ?? false;
    this.parksSysmon = options.parksSysmon ?? false;
    this.refusesXattrs = options.refusesXattrs ?? false;
    let lastId = 100;
    this.newNumber = options.newNumber ?? (() => ++lastId);
    this.signalOthers = options.signalOthers ?? (() => false);
    this.id = name;
    this.hostname = root?.hostname ?? name;
    this.limits = root?.limits ?? new Map();
    this.groups = root?.groups ?? [];
    this.network = network;
    const CLOCK_REALTIME = 0;
    const now = () => {
      const time = this.readClock(CLOCK_REALTIME);
      return { seconds: time.readBigInt64LE(0), nanos: time.readBigInt64LE(8) };
    };
    const { address } = network;
    const isShared = options.sharesFiles;
    this.files = new MachineFiles(
      { folder, name, address, date, now, isShared, root, cores: options.cores, run: this.runState.inputs },
      () => this.processes.values(),
    );
    this.disk = diskOf(sim, options, this.files, () => this.processes.values());
    this.network.unix.files = socketFiles(this.files);
    this.sharedMemory = new SharedSegments(join(folder, 'segments'), () => this.processes.values());
    this.files.sharedMemory = () => this.sharedMemory.table;
    this.files.newUuid = () => uuidOf(Buffer.from(this.randomBytes(16)));
    this.restart = restart;
    this.onKill = onKill ?? (() => {});
    this.schedule = random.fork('schedule');
    this.scheduler = new Scheduler(sim, this.schedule, options);
    this.random = random.fork('chance');
    const page = join(folder, '.shared');
    outside(() => writeFileSync(page, new Uint8Array(SHARED_BYTES), { mode: 0o700 }));
    // The fast path for files runs code in the shared page, which is impossible on a `noexec` mount.
    const { fastPath = 'sockets' } = options;
    const isLimited = fastPath === 'sockets' || !outside(() => isExecutable(page));
    this.fastPath = this.files.hasRoot ? 'files' : isLimited ? 'sockets' : fastPath;
    this.page = new SharedPage(page);
    this.writtenFiles = new WrittenFiles(this.page.plainCalls);
    this.clocks = new MachineClock(trueClock(sim.epoch), (date - sim.epoch / 1e6) / 1e3, this.page);
  }

  get testsPowerLoss(): boolean {
    return this.sim.testsPowerLoss === true;
  }

  get sites(): ProcessKernel['sites'] {
    return this.hasNoSites ? undefined : this.sim.machines?.sites;
  }

  get now(): Nanos {
    return this.sim.now;
  }

  get clock(): ClockState {
    return this.clocks.state;
  }

  set clock(state: ClockState) {
    this.clocks.state = state;
    for (const { threads } of this.processes.values()) for (const thread of threads) thread.retime();
  }

  at(time: Nanos, action: () => void): Alarm {
    return this.sim.at(time, action);
  }

  newId(real: number, isFirst = false): number {
    if (isFirst) this.files.processes.init = null;
    const id = isFirst ? INIT : this.newNumber();
    this.virtualIds.set(real, id);
    return id;
  }

  /** Rebuilds the map of real thread IDs after a snapshot has replaced the threads with copies. */
  renumber(): void {
    this.virtualIds.clear();
    for (const { threadIds } of this.processes.values())
      for (const [id, real] of threadIds) this.virtualIds.set(real, id);
  }

  idOf(real: number): number {
    return this.virtualIds.get(real) ?? this.outerId;
  }

  get outerId(): number {
    return this.files.processes.init?.id ?? 0;
  }

  randomBytes(length: number): Uint8Array {
    return randomBytes(this.random, length);
  }

  provision(credentials: Credentials): ProgramSetup {
    const { files, open, page, pace } = this;
    return {
      page: page.path,
      clockRead: pace.clockRead,
      random: this.randomBytes(16),
      seen: (path) => startName(path, files.seen(path)),
      credentials,
      faultsCpuid: this.cpuid !== null,
      signalFrameBytes: this.cpuid === null ? null : SIGNAL_FRAME_BYTES,
      fastPath: this.fastPath,
      open,
      waits: this.runState.waits,
    };
  }

  /** Starts a command after a short delay, unless a fault kills it first. */
  run(command: Command, job: Job): void {
    this.jobs.add(job);
    this.at(this.now + drawLatency(START_LATENCY, this.schedule), () => {
      if (!job.isOver) outside(() => this.begin(command, job));
    });
  }

  private begin(command: Command, job: Job): void {
    const process = firstProcess(this, command, job, this.open);
    if (typeof process === 'string') {
      job.onOutput('stderr', process);
      this.jobEnded(job, EXIT_CANNOT_RUN, null);
      return;
    }
    job.process = process;
    const thread = process.firstThread;
    this.at(this.now, () => thread.hasEnded || thread.perform());
  }

  jobEnded(job: Job, code: number, cause: string | null): void {
    if (job.isOver) return;
    job.isOver = true;
    this.jobs.delete(job);
    if (cause !== null) job.onOutput('stderr', diagnosisLine(cause, 'virtual time'));
    else if (code !== 0 && job.missed !== undefined)
      job.onOutput(
        'stderr',
        `${TOLERATED_CALLS}${[...job.missed].join(', ')}, which programs are refused in virtual time\n`,
      );
    job.onEnd(code);
  }

  /** Calls `action` after `count` more system calls. */
  afterCalls(count: number, action: () => void): void {
    this.callTrigger = { calls: this.calls + count, action };
  }

  answer(thread: Thread): Outcome {
    const fault = this.countCall();
    if (this.calls % CALLS_PER_YIELD === 0) this.sim.needsHost = true;
    if (fault !== null) this.at(this.now, fault);
    this.diskErrors.beforeCall(thread);
    const outcome = answerCall(thread);
    this.diskErrors.afterCall(thread, outcome);
    this.cpuid?.afterCall(thread, outcome);
    if (this.sim.coverage) coverCall(this.sim.coverage, thread, outcome);
    this.repetition.count(thread, outcome, this.now);
    return outcome;
  }

  endStreak(): void {
    this.repetition.reset();
  }

  answerFreeCall(thread: Thread): Outcome | null {
    return answerFreeCall(thread);
  }

  /** Counts a system call. Returns the `afterCalls` callback if it is now due. */
  countCall(): (() => void) | null {
    this.calls++;
    return this.calls === this.callTrigger?.calls ? this.callTrigger.action : null;
  }

  showClock(): Nanos {
    this.page.freeClockReads = MAX_FREE_CALLS;
    return this.clocks.show(this.now);
  }

  clockReadsSince(began: Nanos): number {
    return (this.page.monotonic - began) / this.pace.clockRead;
  }

  ranFor(began: Nanos): Nanos {
    const { schedule, pace } = this;
    const clockReads = this.page.monotonic - began;
    const computation = pace.call + schedule.int(pace.jitter);
    const hiccup = schedule.int(HICCUP_ODDS) === 0 ? schedule.int(MAX_HICCUP) : 0;
    return clockReads + computation + hiccup + this.repetition.perCall;
  }

  readClock(clock: number): Buffer {
    return this.clocks.read(clock, this.now);
  }

  after(delay: Nanos): Deadline {
    return this.clocks.after(delay, this.now);
  }

  when(clock: number, time: Buffer): Deadline {
    return this.clocks.when(clock, time);
  }

  trueTimeUntil(deadline: Deadline): Nanos {
    return this.clocks.trueTimeUntil(deadline, this.now);
  }

  start(): boolean {
    if (this.gone || this.jobs.size > 0) return false;
    this.network.regainPower();
    this.restart();
    return true;
  }

  kill(resets: boolean): boolean {
    if (!resets) this.network.losePower();
    // PID 1 goes first, because its exit ends all other processes of a container.
    const all = [...this.processes.values()].sort((a, b) => a.id - b.id);
    this.paused = false;
    this.postponed = [];
    for (const job of this.jobs) job.isOver = true;
    const wasRunning = this.jobs.size > 0 || all.length > 0;
    this.jobs.clear();
    endAll(all);
    this.diskErrors.noteKill();
    if (!resets) for (const objects of [this.sharedMemory, this.semaphores]) objects.clear();
    if (wasRunning) this.onKill();
    return wasRunning;
  }

  pause(): boolean {
    if (this.jobs.size === 0) return false;
    this.paused = true;
    return true;
  }

  resume(): boolean {
    if (!this.paused) return false;
    this.paused = false;
    for (const action of this.postponed.splice(0)) this.at(this.now, action);
    return true;
  }

  drift(ppm: number): void {
    this.clock = driftClock(this.clock, this.now, ppm);
  }

  get traffic(): Traffic {
    return this.network.traffic;
  }

  leads(): boolean {
    return false;
  }

  /** Kills all processes and releases the machine's resources. */
  close(): void {
    this.kill(false);
    this.page.close();
    this.disk.close();
    outside(() => {
      forgetOpenStates();
      forgetBorrowedFiles();
      this.files.attributes.close();
      for (const action of this.files.atEnd.splice(0)) action();
    });
  }
}
