import { copyFileSync, lstatSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Stacks } from '../../../histories/stuck-events.ts';
import { outside } from '../../core/determinism/thread-state.ts';
import { StartError } from '../../core/errors/start-error.ts';
import type { FailedCalls } from '../../core/ledger/disk-fault-log.ts';
import type { ServerProcess } from '../../core/world/process-deployment.ts';
import { lineObservation } from '../../core/world/program-lines.ts';
import type { FindCommand } from '../local/programs/required.ts';
import { pathsOf } from '../node/files/program-paths.ts';
import type { EndedCommand } from '../node/servers/control-process/protocol.ts';
import type { NodeServers, NodeServersOptions } from '../node/servers/node-servers.ts';
import { ServerLog } from '../node/servers/server-log.ts';
import { OrphanShutdown } from '../servers/orphan-shutdown.ts';
import type { CommandOptions } from '../servers/server-processes.ts';
import type { Machine } from '../sim/machine.ts';
import { blindSpotReporters } from './blind-spot-reporters.ts';
import { ChildCrashes } from './child-crashes.ts';
import { isFrozen, sampleStacks } from './debug/stuck-stacks.ts';
import { ByteChannel, ChannelEnd } from './descriptors/byte-channel.ts';
import { tryStat } from './disk/real-files.ts';
import { serverEnvironmentOf } from './environment.ts';
import { crashFramesOf, type Job, refusedTo } from './kernel/job.ts';
import { VirtualKernel } from './kernel/machine.ts';
import type { MachineOptions } from './kernel/machine-options.ts';
import { signalFrom } from './kernel/signals.ts';
import type { Scheduling } from './schedule/scheduling.ts';
import { placeSetupDirectory } from './setup-directory.ts';
import { SingleProcessFaults } from './single-process-faults.ts';
import type { Command } from './trace/launch.ts';

/** The servers of one node as traced Linux processes on a `VirtualKernel`. */
export class TracedServers implements NodeServers {
  private readonly options: NodeServersOptions;
  readonly machine: VirtualKernel;
  readonly refused = new Set<string>();
  private readonly findCommand: FindCommand;
  private readonly log: ServerLog;
  private readonly environment: Readonly<Record<string, string>>;
  /** The jobs of the running servers. */
  private readonly servers = new Set<Job>();
  /** The servers that are shutting down. */
  private readonly stopping = new Set<Job>();
  /** The completion callbacks of the running commands. */
  private readonly commands = new Map<Job, (ended: EndedCommand) => void>();
  private readonly childCrashes: ChildCrashes;
  private readonly singleFaults = new SingleProcessFaults(this);
  private readonly orphans = new OrphanShutdown({
    pids: () =>
      [...this.machine.processes.values()]
        .filter(({ job, parent }) => job.isStopping && parent === null)
        .map(({ id }) => id),
    signal: (pid, signal) =>
      outside(() => this.machine.processes.get(pid)?.signals.receive(signalFrom(null, signal))),
    after: (delay, action) => this.machine.at(this.machine.now + delay, action),
  });
  /** The number of servers that should be running. */
  private expected = 0;
  /** The number of commands started so far. */
  private commandCount = 0;

  constructor(
    options: NodeServersOptions,
    /** `folder` is the real directory for the node's files. */
    kernelOptions: Pick<MachineOptions, 'folder'> & Scheduling,
    findCommand: FindCommand,
  ) {
    const { sim, location, network, random, date, logs, restart, listener } = options;
    this.options = options;
    this.findCommand = findCommand;
    this.environment = serverEnvironmentOf(sim.random, kernelOptions);
    this.log = new ServerLog(logs);
    this.childCrashes = new ChildCrashes(sim);
    this.machine = new VirtualKernel(sim, {
      name: location.id,
      network,
      random,
      date,
      restart,
      dataDirectory: location.data,
      fastPath: 'go',
      parksSysmon: true,
      ...kernelOptions,
      ...blindSpotReporters(sim, location.id),
      onKill: () => {
        this.childCrashes.flush();
        this.servers.clear();
        this.singleFaults.end();
        this.stopping.clear();
        const commands = [...this.commands.values()];
        this.commands.clear();
        for (const done of commands) done({ code: 137, stdout: '', stderr: 'killed' });
        listener.onKilled(location.id);
      },
    });
    const machine: Machine = this.machine;
    machine.strikeProcess = (fault) => this.singleFaults.inject(fault);
    sim.machines.set(location.id, machine);
    for (const path of [location.data, location.home])
      outside(() => mkdirSync(this.machine.files.real(path), { recursive: true }));
  }

  get alive(): boolean {
    return this.expected > 0 && this.servers.size === this.expected;
  }

  get paused(): boolean {
    return this.machine.paused;
  }

  get gone(): boolean {
    return this.machine.gone;
  }

  write(path: string, content: string): void {
    const file = this.machine.files.real(path);
    outside(() => {
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, this.machine.files.host.view.seenIn(content));
    });
  }

  powerOn(): void {
    this.options.network.regainPower();
  }

  start(processes: readonly ServerProcess[]): void {
    const { listener, location, network } = this.options;
    this.machine.runState.observer?.onStart(location.id);
    this.childCrashes.flush();
    network.regainPower();
    this.singleFaults.end();
    this.expected = processes.length;
    for (const { name, command, env, folder, installedIn } of processes) {
      this.log.begin(name);
      let exitCode: number | undefined;
      const job: Job = {
        name,
        onOutput: (stream, text, exact) => {
          listener.onOutput(location.id, stream, text, name, exact);
          this.log.add(name, text);
        },
        onEnd: (code) => {
          this.servers.delete(job);
          const wasAsked = this.stopping.delete(job);
          this.orphans.noteExit(code, this.stopping.size === 0);
          if (this.singleFaults.killed.has(job)) return;
          exitCode = code;
          listener.onExit(location.id, {
            process: name,
            code,
            wasAsked,
            ...(this.singleFaults.explainsExit && { followsKill: true }),
            frames: crashFramesOf(job, code),
            refused: refusedTo(job),
          });
        },
        onChildCrash: (death) => {
          this.childCrashes.add(death, {
            name,
            output: () => this.log.of(name),
            exitCode: () => exitCode,
            report: (crash) => listener.onChildCrash(location.id, crash),
          });
        },
      };
      this.servers.add(job);
      this.run(job, command, env, folder, installedIn);
      listener.onStart(location.id);
    }
  }

  perform(
    command: readonly string[],
    { env, makes, input, installedIn }: CommandOptions,
    done: (ended: EndedCommand) => void,
  ): void {
    if (makes !== undefined) {
      // The setup command runs on a separate machine, which does not map the project to its fixed virtual path, so pass real paths.
      const paths = pathsOf(this.options.sim);
      const real = (text: string) => paths.realIn(paths.realArgument(text));
      const realEnv = Object.fromEntries(
        Object.entries(env ?? {}).map(([name, value]) => [name, real(value)]),
      );
      outside(() =>
        placeSetupDirectory(makes, this.commandOf(command.map(real), realEnv, installedIn), this.machine),
      );
      done({ code: 0, stdout: '', stderr: '' });
      return;
    }
    const printed = { stdout: '', stderr: '' };
    const job: Job = {
      name: `command ${++this.commandCount}`,
      isTool: true,
      ...(input !== undefined && { input: inputOf(input) }),
      onOutput: (stream, text) => {
        printed[stream] += text;
      },
      onEnd: (code) => {
        this.commands.delete(job);
        done({ code, ...printed });
      },
    };
    this.commands.set(job, done);
    this.run(job, command, env, undefined, installedIn);
  }

  terminate(signal: number): void {
    this.orphans.begin(signal);
    for (const job of this.servers) {
      this.stopping.add(job);
      job.isStopping = true;
      this.machine.at(this.machine.now, () => {
        if (job.isOver) return;
        // A program that has not begun has no signal handler.
        if (job.process === undefined) this.machine.jobEnded(job, 128 + signal, null);
        else outside(() => job.process?.signals.receive(signalFrom(null, signal)));
      });
    }
  }

  get isStopping(): boolean {
    return this.stopping.size > 0 || this.orphans.isPending;
  }

  kill(): boolean {
    const wasAlive = this.alive;
    this.expected = 0;
    this.orphans.end();
    this.machine.kill(true);
    return wasAlive;
  }

  printed(name: string): string {
    return this.log.of(name);
  }

  get failedCalls(): FailedCalls {
    return this.machine.diskErrors.failedCalls;
  }

  isFrozen(): boolean {
    const { paused, explainsExit } = this.singleFaults;
    return paused.size === 0 && !explainsExit && isFrozen(this.machine);
  }

  sample(least?: number): () => Stacks {
    return sampleStacks(this.machine, least);
  }

  flush(): void {
    this.childCrashes.flush();
  }

  copyOut(path: string, to: string): void {
    const real = this.machine.files.realTarget(path);
    const stats = tryStat(real);
    if (stats?.isFile()) copyFileSync(real, to);
    if (!stats?.isDirectory()) return;
    mkdirSync(to);
    for (const name of readdirSync(real)) {
      // Links may form a cycle.
      const isLink = lstatSync(this.machine.files.real(join(path, name)), {
        throwIfNoEntry: false,
      })?.isSymbolicLink();
      if (isLink === false) this.copyOut(join(path, name), join(to, name));
    }
  }

  close(): void {
    this.machine.close();
  }

  private run(
    job: Job,
    command: readonly string[],
    env?: Readonly<Record<string, string>>,
    folder = this.options.location.home,
    version?: string,
  ): void {
    const { machine } = this;
    const { sim, location } = this.options;
    job.onLine = (line) => sim.observer(lineObservation(location.id, line));
    job.onRefusal = (what) => this.refused.add(what);
    machine.run({ ...this.commandOf(command, env, version), folder: machine.files.real(folder) }, job);
  }

  private commandOf(
    args: readonly string[],
    env: Readonly<Record<string, string>> = {},
    version?: string,
  ): Omit<Command, 'folder'> {
    const paths = pathsOf(this.options.sim);
    const {
      file: path,
      PATH,
      adaptEnv,
    } = outside(() => this.findCommand(paths.real(args[0]!), version && paths.real(version)));
    if (path === null) throw new StartError(`${args[0]} is not on this machine`);
    const { home } = this.options.location;
    outside(() => this.machine.files.host.view.addProgram(path));
    return {
      path,
      args,
      env: { ...this.environment, PATH, HOME: home, TMPDIR: home, ...(adaptEnv?.(env) ?? env) },
    };
  }
}

/** A pipe that contains `text` and whose write end is closed. */
function inputOf(text: string): ChannelEnd {
  const channel = new ByteChannel({ writers: 0 });
  channel.put(Buffer.from(text));
  return new ChannelEnd(channel, null);
}
