import { mkdirSync } from 'node:fs';
import { basename } from 'node:path';
import type { Excuse } from '../../../histories/excuses.ts';
import { outside } from '../../core/determinism/thread-state.ts';
import type { ClockState } from '../../core/faults/clock.ts';
import { MILLISECOND, type Nanos } from '../../core/world/nanos.ts';
import type { Host, HostListener, Running } from '../node/machine/host.ts';
import type { ProgramToRun } from '../node/process/program.ts';
import { unexpectedExit } from '../servers/unexpected-exit.ts';
import type { Machine, MachineDisk } from '../sim/machine.ts';
import type { Simulation } from '../sim/simulation.ts';
import type { Traffic } from '../sim/traffic.ts';
import { ChildCrashes } from './child-crashes.ts';
import { InteractiveInput } from './descriptors/interactive-input.ts';
import { allDisks } from './disk/all-disks.ts';
import type { MachineRoot } from './kernel/files/machine-root.ts';
import { INIT } from './kernel/files/process-files.ts';
import { crashFramesOf, type Job, refusedTo } from './kernel/job.ts';
import { VirtualKernel } from './kernel/machine.ts';
import type { MachineOptions, Pace } from './kernel/machine-options.ts';
import { SIGKILL, signalFrom } from './kernel/signals.ts';
import { type ProgramEnd, type Readiness, ReadinessWatch } from './readiness-watch.ts';
import { ReadyTimeout } from './ready-timeout.ts';
import type { Scheduling } from './schedule/scheduling.ts';
import { SharedFiles } from './shared/shared-files.ts';

/** A program that is installed on the real machine. `file` is its name in messages. */
export interface TracedProgram extends ProgramToRun {
  /** An absolute path, and the arguments. */
  readonly command: readonly [string, ...string[]];
  /** The user to run as, on a multi-user machine (`Command`). */
  readonly user?: string | undefined;
  /** Whether the program is PID 1 of a container (`Job`). */
  readonly isFirst?: boolean;
  /** See `Job`. */
  readonly preload?: string | undefined;
  /** The container to run in. By default the program runs on the host itself. */
  readonly container?: VirtualKernel | undefined;
  /** The readiness condition: a string that the program prints, or a check. By default the program is ready when it listens. */
  readonly ready?: string | Readiness | undefined;
  /** The delay before a restart after the program exits, or null for no restart. */
  restartAfter?(end: ProgramEnd): Nanos | null;
}

/** A chunk of a program's output. */
export type OutputChunk = readonly [stream: 'stdout' | 'stderr', text: string];

/** The home directory of traced programs. */
export const HOME = '/node/home';

/** The home directory of simulated programs, and of traced programs that share their files. */
export const SHARED_HOME = '/home';

/** This many characters at the end of a program's output are kept, to report why it ended. */
const MAX_OUTPUT = 20_000;

/** A fault that waits for a number of system calls is injected after this time at the latest. */
const MAX_FAULT_DELAY: Nanos = 20 * MILLISECOND;

/** The explanation for a process that was killed because its container's PID 1 exited. */
const CONTAINER_ENDED: Excuse = { kind: 'sibling-exited', text: 'the program of its container has ended' };

/** Matches the average pace of simulated programs. */
const PACE: Pace = { clockRead: 1_000, call: 2_000, jitter: 6_000 };

/**
 * The pace in containers. A clock read takes 1,003 ns instead of 1,000, because MySQL and MariaDB calibrate a timer by reading it
 * twice in a loop until it ticks between the two reads. With an even number of reads per millisecond that never happens in half of
 * their starts, which then take 20 million reads.
 */
const CONTAINER_PACE: Pace = { ...PACE, clockRead: 1_003 };

type KernelOptions = Pick<
  MachineOptions,
  'date' | 'folder' | 'root' | keyof Scheduling | 'onSpin' | 'onRefusal' | 'onExecute'
>;

/**
 * A host with two kinds of processes: simulated processes, which run on `host`, and traced programs, which run here. They share a network, a clock
 * and all faults. They also share files, PIDs, signals and the user.
 */
export class TracedHost implements Machine {
  readonly running = new Set<Running>();
  readonly disk: MachineDisk;
  readonly linux: VirtualKernel;
  /** `linux`, followed by the containers that share its network (`addContainer`). */
  readonly machines: VirtualKernel[];
  private readonly kernelOptions: KernelOptions;
  private readonly sim: Simulation;
  private readonly host: Host;
  private readonly listener: HostListener;
  /** Programs that faults have killed and that await a restart. */
  private interrupted: TracedProgram[] = [];
  private lastPid = 0;
  private readonly childCrashes: ChildCrashes;
  /** The readiness state of the programs that have a custom check. */
  private readonly watches = new WeakMap<Running, ReadinessWatch>();
  private readonly jobs = new WeakMap<Running, Job>();
  /** The pending fault of `strikeAfter`. */
  private pendingFault: (() => void) | null = null;

  constructor(sim: Simulation, host: Host, listener: HostListener, kernelOptions: KernelOptions) {
    this.sim = sim;
    this.host = host;
    this.listener = listener;
    this.kernelOptions = kernelOptions;
    this.childCrashes = new ChildCrashes(sim);
    const { name, network, random } = host;
    this.linux = new VirtualKernel(sim, {
      name,
      network,
      random: random.fork('traced'),
      host: host.files,
      ...kernelOptions,
      pace: kernelOptions.root === undefined ? PACE : CONTAINER_PACE,
      // Do not share the files of an image, because simulated programs would not find their modules in it.
      sharesFiles: kernelOptions.root === undefined,
      newNumber: () => host.newPid(),
      signalOthers: (to, signal) => this.signalSimulated(to, signal),
      restart: () => {
        for (const program of this.interrupted.splice(0)) this.run(program);
      },
    });
    this.machines = [this.linux];
    if (kernelOptions.root === undefined)
      outside(() => mkdirSync(this.linux.files.real(HOME), { recursive: true }));
    this.connectToHost();
    this.disk = allDisks(() => this.machines.map(({ disk }) => disk), host.disk);
  }

  /** Lets the simulated processes see the files of the traced programs, and signal them. */
  private connectToHost(): void {
    const { host, linux } = this;
    host.neighbours = {
      signal: (to, signal) => this.signalTraced(to, signal),
      called: () => linux.countCall()?.(),
    };
    if (this.kernelOptions.root === undefined) new SharedFiles(host.files, linux);
    // Copy the host's fault state, because faults may have been injected before its first traced program started.
    linux.clock = host.clock;
    linux.paused = host.paused;
    linux.disk.policy = host.disk.policy;
  }

  /** Adds a container with its own files and processes. It shares the host's network and faults. */
  addContainer(name: string, root: MachineRoot): VirtualKernel {
    const { host, linux, machines, kernelOptions, sim } = this;
    const added = new VirtualKernel(sim, {
      ...kernelOptions,
      name: host.name,
      host: host.files,
      root,
      folder: `${kernelOptions.folder}-${machines.length}`,
      network: host.network.shared(),
      random: host.random.fork(`container/${name}`),
      restart() {},
      pace: CONTAINER_PACE,
    });
    added.clock = linux.clock;
    added.paused = linux.paused;
    added.disk.policy = linux.disk.policy;
    machines.push(added);
    return added;
  }

  /** Replaces /etc/hosts in the host and its containers. */
  nameHosts(text: string): void {
    for (const { files } of this.machines) files.replace('/etc/hosts', text);
  }

  get id(): string {
    return this.host.id;
  }

  get traffic(): Traffic {
    return this.host.traffic;
  }

  get clock(): ClockState {
    return this.linux.clock;
  }

  set clock(state: ClockState) {
    for (const machine of this.machines) machine.clock = state;
    this.host.clock = state;
  }

  get gone(): boolean {
    return this.host.gone;
  }

  set gone(isGone: boolean) {
    this.host.gone = isGone;
    for (const machine of this.machines) machine.gone = isGone;
  }

  /** Starts a program. `before` is the output of an earlier start, which is prepended to its log. */
  run(program: TracedProgram, before: readonly OutputChunk[] = []): Running {
    const running: Running = { program, pid: ++this.lastPid, process: null };
    this.running.add(running);
    this.host.isUsed = true;
    if (typeof program.ready === 'function') this.watches.set(running, this.watchOf(running, program.ready));
    for (const [stream, text] of before) this.listener.onOutput(this.host, running, stream, text);
    this.begin(running);
    return running;
  }

  private watchOf(running: Running, ready: Readiness): ReadinessWatch {
    const { host, linux, listener } = this;
    return new ReadinessWatch(ready, {
      machine: (running.program as TracedProgram).container ?? linux,
      isGone: () => !this.running.has(running),
      onReady: () => listener.onListening(host, running),
      onFailure: (why) => listener.onUnready?.(host, running, why),
    });
  }

  private begin(running: Running): void {
    const { host, listener, sim } = this;
    const program = running.program as TracedProgram;
    const { ready, command, cwd, user, isFirst = false, container: machine = this.linux } = program;
    const reportReady = (): void => {
      timeout?.finish();
      if (this.running.has(running)) listener.onListening(host, running);
    };
    const timeout = ready === undefined ? new ReadyTimeout(sim, reportReady) : undefined;
    let printed = '';
    let exitCode: number | undefined;
    const job: Job = {
      name: basename(program.file),
      isFirst,
      isCommand: program.isCommand,
      preload: program.preload,
      ...(program.input && { input: new InteractiveInput(program.input) }),
      onOutput(stream, text) {
        listener.onOutput(host, running, stream, text);
        printed = `${printed}${text}`.slice(-MAX_OUTPUT);
        if (typeof ready === 'string' && text.includes(ready)) reportReady();
      },
      onLine: (line) => listener.onLine?.(host, running, line),
      onOpen: (path) => timeout?.onOpen(path),
      onListening: () =>
        void (ready === undefined ? reportReady() : this.watches.get(running)?.onListening()),
      onChildCrash: (death) => {
        this.childCrashes.add(death, {
          name: job.name,
          output: () => printed,
          exitCode: () => exitCode,
          report: (crash) => listener.onChildCrash?.(host, running, crash, machine.diskErrors.failedCalls),
        });
      },
      onEnd: (code) => {
        exitCode = code;
        const { error, formerError, frames, log, hasLoggedDiskError } = unexpectedExit(
          { process: job.name, code, signal: null, frames: crashFramesOf(job, code) },
          printed,
        );
        const refused = refusedTo(job);
        const restartDelay = program.restartAfter?.({ code, error, log }) ?? null;
        if (restartDelay === null) {
          this.running.delete(running);
          const diedWithContainer =
            code === 128 + SIGKILL && machine.outerId !== INIT && !machine.processes.has(INIT);
          const why = diedWithContainer && !isFirst ? { excuse: CONTAINER_ENDED } : {};
          const cause = { error: why.excuse?.text ?? error, formerError, frames, log, hasLoggedDiskError };
          listener.onEnd(host, running, {
            code,
            printed: cause,
            failedCalls: machine.diskErrors.failedCalls,
            refused,
            ...why,
          });
          if (running.isInterrupted) this.interrupted.push(program);
          return;
        }
        this.watches.get(running)?.end({ code, error, log, refused });
        sim.at(sim.now + restartDelay, () => {
          if (!this.running.has(running)) return;
          listener.onRestart?.(host);
          this.begin(running);
        });
      },
    };
    this.jobs.set(running, job);
    const { files } = machine;
    const hasImage = machine !== this.linux || this.kernelOptions.root !== undefined;
    const env =
      sim.instrument?.(program.env, hasImage ? undefined : (path) => files.real(path)) ?? program.env;
    machine.run({ path: files.real(command[0]), args: command, env, user, folder: files.real(cwd) }, job);
    timeout?.start();
    this.watches.get(running)?.begin();
  }

  /** Repeats a program's readiness check. Returns false if it has no custom check. */
  recheckReadiness(running: Running): boolean {
    const watch = this.watches.get(running);
    watch?.recheckReadiness();
    return watch !== undefined;
  }

  /** Whether a fault has ended programs that are yet to be restarted. */
  get isDown(): boolean {
    return this.interrupted.length > 0;
  }

  /** Sends SIGKILL to all processes of the commands whose path `select` accepts. */
  killCommands(select: (path: string) => boolean): void {
    const commands = [...this.running].filter(({ program }) => program.isCommand && select(program.file));
    const jobs = commands.map((running) => this.jobs.get(running));
    for (const process of [...this.linux.processes.values()])
      if (jobs.includes(process.job)) process.signals.receive(signalFrom(null, SIGKILL));
  }

  start(): boolean {
    this.pendingFault?.();
    const hadSimulated = this.host.start();
    const hadTraced = this.interrupted.length > 0 && this.linux.start();
    // A program that exited after a disk fault is restarted while the others still run.
    const exited = this.gone ? [] : this.interrupted.splice(0);
    for (const program of exited) this.run(program);
    return hadSimulated || hadTraced || exited.length > 0;
  }

  /** Delivers the signal in a later event, because the sender may be in the middle of a system call. */
  private signalSimulated(to: number, signal: number): boolean {
    const { host, sim } = this;
    if (signal !== 0) sim.at(sim.now, () => host.signalOwn(to, signal));
    return host.signalOwn(to, 0);
  }

  private signalTraced(to: number, signal: number): boolean {
    const { linux, sim } = this;
    const targets = [...linux.processes.values()].filter(({ id, group }) => id === to || -group === to);
    if (signal !== 0)
      sim.at(sim.now, () => {
        for (const { signals } of targets) signals.receive(signalFrom(null, signal));
      });
    return targets.length > 0;
  }

  strikeAfter(calls: number, inject: () => void): boolean {
    if (this.running.size + this.host.running.size === 0) return false;
    this.pendingFault?.();
    const strike = () => {
      if (this.pendingFault !== strike) return;
      this.pendingFault = null;
      inject();
    };
    this.pendingFault = strike;
    for (const machine of this.machines) machine.afterCalls(calls, strike);
    this.sim.at(this.sim.now + MAX_FAULT_DELAY, strike);
    return true;
  }

  kill(resets: boolean): boolean {
    const isUp = this.running.size > 0;
    this.pendingFault?.();
    const ended = [...this.running];
    this.running.clear();
    for (const machine of this.machines) machine.kill(resets);
    for (const running of ended) {
      if (!running.program.isCommand) this.interrupted.push(running.program as TracedProgram);
      this.listener.onKilled(this.host, running);
    }
    const hadSimulated = this.host.kill(resets);
    return isUp || hadSimulated;
  }

  pause(): boolean {
    const hadSimulated = this.host.pause();
    return this.machines.map((machine) => machine.pause()).includes(true) || hadSimulated;
  }

  resume(): boolean {
    const hadSimulated = this.host.resume();
    return this.machines.map((machine) => machine.resume()).includes(true) || hadSimulated;
  }

  drift(ppm: number): void {
    for (const machine of this.machines) machine.drift(ppm);
    this.host.drift(ppm);
  }

  leads(): boolean {
    return false;
  }

  /** Releases all resources at the end of the run. */
  close(): void {
    this.childCrashes.flush();
    for (const machine of this.machines) machine.close();
  }
}
