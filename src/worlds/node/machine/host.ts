import { type ClockState, driftClock, trueClock, wallAt } from '../../../core/faults/clock.ts';
import type { FileSystemKind } from '../../../core/faults/durability.ts';
import { drawLatency, type Latency } from '../../../core/faults/latency.ts';
import type { FailedCalls } from '../../../core/ledger/disk-fault-log.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { LINES_FILE } from '../../../core/world/program-lines.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { type Survivals, survivalsOf } from '../../servers/survived-refusals.ts';
import type { ChildCrash } from '../../servers/unexpected-exit.ts';
import type { Alarm } from '../../sim/event-queue.ts';
import type { Machine } from '../../sim/machine.ts';
import type { NetworkStack } from '../../sim/sockets/network-stack.ts';
import { type Steps, stepWithin } from '../../sim/step-within.ts';
import type { Tracer } from '../../sim/trace/tracer.ts';
import type { OutputStream } from '../bindings/owner.ts';
import { FileSystem } from '../files/file-system.ts';
import type { HostFolder } from '../files/host-folder.ts';
import { layOut } from '../files/layout.ts';
import { isRunning } from '../process/current-process.ts';
import { Process } from '../process/process.ts';
import type { ProcessEnd, ProcessObserver, Refusal } from '../process/process-end.ts';
import { type ProgramToRun, withVirtualPaths } from '../process/program.ts';
import { type ChildProcess, Children } from './children.ts';
import { drawFileCalls, drawFileSystem } from './drawn-disk.ts';
import type { HostTurns } from './host-turns.ts';
import type { Child, ChildListener, Kernel } from './kernel.ts';
import { lineDevice } from './line-device.ts';
import type { Neighbours } from './neighbours.ts';
import { socketFiles } from './socket-files.ts';
import { systemFiles } from './system-files.ts';

/** Time from the start of a process to the first line of its program. */
const START_LATENCY: Latency = { base: 20_000_000, tail: 20_000_000 };

/** Default start date of a run, in ms since the epoch. */
export const DEFAULT_START_DATE = Date.UTC(2026, 0, 5, 9);

/** A fault that waits for a number of system calls is injected after this time at the latest. */
const MAX_FAULT_DELAY: Nanos = 20_000_000;

/** A fault that test code injects strikes after fewer than 2 ** (DOUBLINGS - 1) system calls; small counts are the most likely. */
const DOUBLINGS = 6;

/** The part of a simulation that a machine uses. */
export interface HostContext extends Steps, HostTurns {
  readonly now: Nanos;
  /** The wall clock reading at simulator time 0. */
  readonly epoch: Nanos;
  at(time: Nanos, act: () => void): Alarm;
  readonly upcoming: Nanos;
  /** The file system of all machines. By default, each machine picks one at random. */
  readonly fileSystem?: FileSystemKind | undefined;
  readonly machines?: { beforeCall(): void };
  /** Records the run's trace, if there is one. */
  readonly tracer: Pick<Tracer, 'record'> | null;
}

export interface HostOptions {
  readonly name: string;
  readonly network: NetworkStack;
  readonly random: RandomStream;
  /** Start date of the run, in ms since the epoch. */
  readonly date: number;
  /** The real directories that programs can see. */
  readonly folders: readonly HostFolder[];
  readonly listener: HostListener;
  /** Restarts the machine's programs after a fault killed them. By default, each restarts with its original command. */
  readonly restart?: (() => void) | undefined;
}

/** Callbacks for the programs of a machine. */
export interface HostListener {
  /** Observes the programs together with all their child processes and threads. */
  readonly observer?: ProcessObserver<Process> | undefined;
  onStart(host: Host, running: Running): void;
  /** Called when a program's main file has finished executing. */
  onLoaded(host: Host, running: Running): void;
  /** Called when a program starts listening on a port or path. */
  onListening(host: Host, running: Running): void;
  /** Called when a program is running but has not become ready. */
  onUnready?(host: Host, running: Running, why: string): void;
  onOutput(host: Host, running: Running, stream: OutputStream, text: string, exact?: string): void;
  /** Called when a program in any language has written a JSON line for its test. */
  onLine?(host: Host, running: Running, line: string): void;
  /** Called when a program needs a feature that the simulator does not support. */
  onRefused?(host: Host, running: Running, why: Refusal): void;
  /** Called when a program exits on its own. */
  onEnd(host: Host, running: Running, end: ProcessEnd): void;
  /** Called when a child process of a traced program has crashed. `failedCalls` is as in `ProcessEnd`. */
  onChildCrash?(host: Host, running: Running, crash: ChildCrash, failedCalls: FailedCalls): void;
  /** Called when a fault has killed a program. */
  onKilled(host: Host, running: Running): void;
  /** Called when a restart policy starts a program again. */
  onRestart?(host: Host): void;
}

/** One execution of a program on a machine, from start to exit. */
export interface Running {
  /** Set by the listener if a fault made the program exit. The program is then restarted as if it had been killed. */
  isInterrupted?: boolean;
  readonly program: ProgramToRun;
  readonly pid: number;
  /** Null before the program starts and after it exits. */
  process: Process | null;
}

/** The placeholder `writer` on a machine that runs only test functions and no programs. */
const NO_PROGRAM: Running = { program: { file: 'test', args: [], env: {}, cwd: '/' }, pid: 0, process: null };

/** A simulated machine: the kernel of the Node.js programs on it. Its network, files and clock outlive them. */
export class Host implements Machine, Kernel {
  readonly id: string;
  readonly network: NetworkStack;
  readonly files: FileSystem;
  readonly fileCalls: Latency;
  readonly random: RandomStream;
  readonly date: number;
  clock: ClockState;
  gone = false;
  /** Returns whether the machine believes that it is the leader. */
  leads: () => boolean = () => false;
  private readonly sim: HostContext;
  private readonly listener: HostListener;
  private readonly restart: (() => void) | undefined;
  readonly running = new Set<Running>();
  private latest = NO_PROGRAM;
  private readonly children = new Children();
  /** Programs that faults have killed, to be restarted. */
  private readonly interrupted: ProgramToRun[] = [];
  paused = false;
  /** Whether other events may run during the system calls of this machine's processes. */
  waits = true;
  /** Whether anything was ever started here. */
  isUsed = false;
  private lastPid = 100;
  neighbours: Neighbours | null = null;
  installedIn?: readonly string[];
  private readonly faultTiming: RandomStream;
  /** Callbacks that kill the code which runs on this machine's behalf in another machine's process. */
  private readonly guests = new Set<() => void>();
  /** A pending fault that strikes after `calls` more file system calls, so that it can land between two writes. */
  private pendingFault: { calls: number; readonly strike: () => void } | null = null;

  constructor(sim: HostContext, options: HostOptions) {
    this.sim = sim;
    this.id = options.name;
    this.network = options.network;
    this.random = options.random;
    this.listener = options.listener;
    this.restart = options.restart;
    this.clock = trueClock(sim.epoch);
    this.date = options.date - sim.epoch / 1e6;
    this.files = new FileSystem({
      kind: sim.fileSystem ?? drawFileSystem(this.random),
      random: this.random.fork('disk'),
      now: () => sim.now,
      run: sim,
      host: options.name,
      wallClock: () => this.date + wallAt(this.clock, sim.now) / 1e6,
      onEvent: sim.tracer === null ? undefined : (event) => sim.tracer?.record({ ...event, node: this.id }),
    });
    layOut(this.files);
    this.faultTiming = this.random.fork('strikes');
    this.fileCalls = drawFileCalls(this.random);
    for (const folder of options.folders) this.files.mount(folder);
    this.files.show('/etc', systemFiles(this.network));
    const onLine = (line: string) => this.listener.onLine?.(this, this.writer, line);
    this.files.showDevice(LINES_FILE, lineDevice(onLine));
    this.network.unix.files = socketFiles(this.files);
  }

  get name(): string {
    return this.id;
  }

  private get processes(): (Running | ChildProcess)[] {
    return [...this.running, ...this.children];
  }

  /** The PIDs of the child processes whose parent has exited. */
  get orphans(): number[] {
    const pids = new Set<number | undefined>(this.processes.map(({ pid }) => pid));
    return [...this.children].filter(({ program }) => !pids.has(program.parent)).map(({ pid }) => pid);
  }

  /** The program whose code is running. Writes by children or the thread pool are attributed to the newest program. */
  private get writer(): Running {
    return [...this.running].find(({ process }) => process !== null && isRunning(process)) ?? this.latest;
  }

  get disk(): FileSystem {
    return this.files;
  }

  get traffic() {
    return this.network.traffic;
  }

  get survivals(): Survivals {
    return survivalsOf(this.sim);
  }

  get now(): Nanos {
    return this.sim.now;
  }

  at(time: Nanos, act: () => void): Alarm {
    return this.sim.at(time, act);
  }

  get upcoming(): Nanos {
    return this.waits ? this.sim.upcoming : Number.POSITIVE_INFINITY;
  }

  step(): void {
    this.sim.step();
  }

  get isOver(): boolean {
    return this.sim.isOver();
  }

  stepWithin(): boolean {
    return stepWithin(this.sim);
  }

  newPid(): number {
    return ++this.lastPid;
  }

  signal(to: number, signal: number): boolean {
    const hasNeighbour = this.neighbours?.signal(to, signal) ?? false;
    return this.signalOwn(to, signal) || hasNeighbour;
  }

  /** Sends a signal to simulated processes only, not to traced ones. */
  signalOwn(to: number, signal: number): boolean {
    const targets = this.processes.filter(({ pid, program }) => pid === to || -(program.group ?? pid) === to);
    if (signal === 0) return targets.length > 0;
    // Signal the sender last, because it may not return from its own signal.
    const isSender = ({ process }: Running | ChildProcess) => process !== null && isRunning(process);
    for (const target of targets.sort((a, b) => Number(isSender(a)) - Number(isSender(b))))
      if ('listener' in target) this.children.signal(target, signal);
      else target.process?.receive(signal);
    return targets.length > 0;
  }

  get turns(): HostTurns {
    return this.sim;
  }

  spawn(program: ProgramToRun, listener: ChildListener): Child {
    const child = this.children.add(this.newPid(), program, listener);
    this.at(this.now + drawLatency(START_LATENCY, this.random), () => {
      if (!this.children.has(child)) return;
      const process = new Process(
        this,
        child.pid,
        program,
        {
          ...listener,
          onLoaded() {},
          onExit: (end) => this.children.exit(child, end),
        },
        this.listener.observer,
      );
      child.process = process;
      if (this.paused || child.isStopped) process.pause();
      process.start();
    });
    return child;
  }

  /** Starts a program. Its first line runs after a startup delay. */
  run(original: ProgramToRun): Running {
    this.isUsed = true;
    const program = withVirtualPaths(original, this.files.paths);
    const running: Running = { program, pid: this.newPid(), process: null };
    this.running.add(running);
    this.latest = running;
    this.at(this.now + drawLatency(START_LATENCY, this.random), () => {
      if (this.running.has(running)) this.begin(running);
    });
    return running;
  }

  private begin(running: Running): void {
    const { listener } = this;
    const process = new Process(
      this,
      running.pid,
      running.program,
      {
        onOutput: (stream, text, exact) => listener.onOutput(this, running, stream, text, exact),
        onLoaded: () => listener.onLoaded(this, running),
        onListening: () => listener.onListening(this, running),
        onRefused: (why) => listener.onRefused?.(this, running, why),
        onExit: (end) => {
          this.running.delete(running);
          listener.onEnd(this, running, end);
          if (running.isInterrupted) this.interrupted.push(running.program);
          running.process = null;
        },
      },
      listener.observer,
    );
    running.process = process;
    listener.onStart(this, running);
    if (this.paused) process.pause();
    process.start();
  }

  /** Kills one program immediately, without restarting it. */
  end(running: Running): boolean {
    if (!this.running.delete(running)) return false;
    running.process?.kill();
    this.children.kill(running.pid);
    this.listener.onKilled(this, running);
    running.process = null;
    return true;
  }

  /** Registers code that runs elsewhere on this machine's behalf. A crash calls `onKilled`. Returns a disposer. */
  receive(onKilled: () => void): () => void {
    this.isUsed = true;
    this.guests.add(onKilled);
    return () => void this.guests.delete(onKilled);
  }

  called(): void {
    this.sim.machines?.beforeCall();
    this.neighbours?.called();
    if (this.pendingFault !== null && --this.pendingFault.calls < 0) this.pendingFault.strike();
  }

  strikeAfter(calls: number, inject: () => void): boolean {
    if (this.running.size === 0) return false;
    this.at(this.now + MAX_FAULT_DELAY, this.scheduleFault(calls, inject));
    return true;
  }

  /** Injects a fault while `runDueEvents` runs the other events that are due now, so that it may strike inside one of them. */
  injectDuring(runDueEvents: () => void, inject: () => void): void {
    const strike = this.scheduleFault(this.faultTiming.int(2 ** this.faultTiming.int(DOUBLINGS)), inject);
    runDueEvents();
    strike();
  }

  /** Schedules a fault after `calls` system calls. The returned function injects it now, if still pending. */
  private scheduleFault(calls: number, inject: () => void): () => void {
    this.pendingFault?.strike();
    const strike = () => {
      if (this.pendingFault !== pendingFault) return;
      this.pendingFault = null;
      inject();
    };
    const pendingFault = { calls, strike };
    this.pendingFault = pendingFault;
    return strike;
  }

  start(): boolean {
    this.pendingFault?.strike();
    if (this.gone) return false;
    this.network.regainPower();
    const programs = this.interrupted.splice(0);
    if (this.restart === undefined) return programs.map((program) => this.run(program)).length > 0;
    if (this.running.size > 0) return false;
    this.restart();
    return true;
  }

  kill(resets: boolean): boolean {
    const isUp = this.processes.length + this.guests.size > 0;
    this.pendingFault?.strike();
    if (!resets) this.network.losePower();
    this.paused = false;
    const ended = [...this.running];
    for (const running of ended) {
      if (!running.program.isCommand) this.interrupted.push(running.program);
      this.end(running);
    }
    this.children.kill();
    const guests = [...this.guests];
    this.guests.clear();
    for (const onKilled of guests) onKilled();
    return isUp;
  }

  pause(): boolean {
    if (this.processes.length === 0) return false;
    this.paused = true;
    for (const { process } of this.processes) process?.pause();
    return true;
  }

  resume(): boolean {
    if (!this.paused) return false;
    this.paused = false;
    for (const { process } of this.processes) process?.resume();
    return true;
  }

  drift(ppm: number): void {
    this.clock = driftClock(this.clock, this.now, ppm);
    for (const { process } of this.processes) process?.retime();
  }
}
