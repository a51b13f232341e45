import { basename } from 'node:path';
import { explained } from '../../../../checkers/any-run/explained.ts';
import { thrownBy } from '../../../core/errors/thrown.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Recording } from '../../../core/function-test/run/recording.ts';
import { TESTER } from '../../../core/function-test/run/tester.ts';
import type { Done } from '../../../core/function-test/tools/backend.ts';
import { type CommandEnd, neverBegun } from '../../../core/world/command-end.ts';
import type { FileSystemName } from '../../../core/world/function-tests.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import { worded } from '../../../core/world/semantics.ts';
import type { HostFolder } from '../../node/files/host-folder.ts';
import { Host, type HostListener, type Running } from '../../node/machine/host.ts';
import { lanIn } from '../../node/machine/lan-in.ts';
import type { ProcessEnd } from '../../node/process/process-end.ts';
import type { ProgramToRun } from '../../node/process/program.ts';
import type { HostNames } from '../../sim/names/host-names.ts';
import type { Simulation } from '../../sim/simulation.ts';
import type { Lan } from '../../sim/sockets/lan.ts';
import type { MachineRoot } from '../../traced/kernel/files/machine-root.ts';
import { SERVER_PROGRAMS } from '../installed-programs/servers.ts';
import { Commands, type OutputListener } from './commands.ts';
import { NetworkHints } from './network-hints.ts';
import type { MakeContainer, MakePrograms, Programs, RunOfPrograms, StartedServer } from './programs.ts';

/** Time after which a program that has run to its end and doesn't listen counts as started. */
const LISTENS_WITHIN: Nanos = SECOND;

/** Time after which a program that never comes to its end counts as started, such as a worker that asks for work in a loop. */
const LOADS_WITHIN: Nanos = 5 * SECOND;

export interface MachinesListener
  extends Pick<HostListener, 'observer' | 'onStart' | 'onOutput' | 'onLine' | 'onKilled'> {
  /** `isAwaited`: the test was waiting for the start of the program, and gets the error. */
  onEnd(host: Host, running: Running, end: ProcessEnd, isAwaited: boolean): void;
}

export interface MachinesOptions {
  readonly folders: readonly HostFolder[];
  /** The date at which the run begins, ms since 1970. */
  readonly date: number;
  readonly fileSystem?: FileSystemName | undefined;
  readonly listener: MachinesListener;
  readonly programs: MakePrograms<RunOfPrograms>;
  readonly recording: Recording;
}

/** The simulated machines of a test, which come into being when they are first named. */
export class Machines {
  private readonly lan: Lan;
  private readonly sim: Simulation;
  private readonly options: MachinesOptions;
  private readonly hosts = new Map<NodeId, Host>();
  private readonly roots = new Map<NodeId, MachineRoot>();
  /** Callbacks for programs that are not ready yet. */
  private readonly waiting = new Map<Running, Done>();
  private readonly commands = new Commands();
  private readonly programs: Programs;
  /** Programs on which others could count at least once. */
  private readonly wereReady = new WeakSet<Running>();
  /** Why the programs of each machine that have ended run no more, by their names; null: their work is done. */
  private readonly ends = new Map<NodeId, Map<string, string | null>>();
  /** Programs that ran where the test named a server. */
  readonly servers = new Map<NodeId, Set<StartedServer>>();
  private readonly listener: HostListener;
  readonly hints = new NetworkHints({
    all: () => this.hosts.values(),
    stateOf: (host) => {
      const running = [...this.programs.runningOn(host)];
      if (running.length === 0) return 'idle';
      return running.some((one) => this.waiting.has(one)) ? 'starting' : 'running';
    },
  });

  constructor(sim: Simulation, options: MachinesOptions) {
    this.sim = sim;
    this.options = options;
    this.lan = lanIn(sim);
    this.lan.onRefused = this.hints.onRefused;
    const { listener } = options;
    this.listener = {
      ...listener,
      onStart: (host, running) => {
        if (host.name !== TESTER) this.readyWithin(LOADS_WITHIN, running);
        listener.onStart(host, running);
      },
      onLoaded: (_, running) => this.readyWithin(LISTENS_WITHIN, running),
      onListening: (_, running) => this.answer(running, null),
      onUnready: (_, running, why) => this.answer(running, why),
      onOutput: (host, running, stream, text) => {
        this.commands.print(running, stream, text);
        listener.onOutput(host, running, stream, text);
      },
      onRefused: (_, running) => this.programs.onRefused?.(running),
      onEnd: (host, running, end) => {
        const how = (when: string) => (end.code === 0 ? null : howItFailed(host.name, end, when));
        if (this.commands.end(running, how(''), end.code)) {
          listener.onEnd(host, running, end, true);
          return;
        }
        const isAwaited = this.answer(running, nameBefore(running, how(' before it was ready')));
        this.noteEnd(host, running, end.code === 0 ? null : `has ended with exit code ${end.code}`);
        listener.onEnd(host, running, end, isAwaited);
      },
      onKilled: (host, running) => {
        this.commands.end(running, `was killed with ${host.name}`, null);
        this.answer(running, null);
        this.noteEnd(host, running, 'was killed');
        listener.onKilled(host, running);
      },
    };
    this.programs = options.programs(sim, {
      ...{ date: options.date, listener: this.listener },
      recording: options.recording,
    });
  }

  /** The names by which machines find each other. */
  get hostNames(): HostNames {
    return this.lan.names;
  }

  get names(): NodeId[] {
    return [...this.hosts.keys()];
  }

  /** The date at which the run begins, ms since 1970. */
  get date(): number {
    return this.options.date;
  }

  /** Gives the machine with this name. */
  get(name: NodeId): Host {
    return this.hosts.get(name) ?? this.make(name);
  }

  private make(name: NodeId): Host {
    const { sim, options, listener } = this;
    const host = new Host(sim, {
      name,
      network: this.lan.join(name, sim.join(name)),
      random: sim.random.fork(`machine/${name}`),
      date: options.date,
      fileSystem: options.fileSystem,
      folders: options.folders,
      listener,
    });
    sim.machines.set(name, host);
    this.hosts.set(name, host);
    this.programs.addHost(host);
    return host;
  }

  /** Runs a Node program as a simulated process, whatever the world. */
  run(name: NodeId, program: ProgramToRun, done: Done): void {
    this.waiting.set(this.get(name).run(program), done);
  }

  /** Gives a machine an image as its root, unless it has that already. A text says why it can't have it. */
  setRoot(name: NodeId, root: MachineRoot, kept: readonly string[] = []): string | null {
    const host = this.get(name);
    const known = this.roots.get(name);
    if (known !== undefined)
      return known.folder === root.folder ? null : `${name} has another root already: ${known.folder}`;
    if (host.isUsed) return `${name} can't get a root any more: something has run there`;
    if (this.programs.setRoot === undefined)
      return worded(
        `${name} has a root of its own, so its programs are real ones, and here all are simulated: leave out --world sim`,
        this.sim.semantics,
      );
    this.programs.setRoot(host, root, kept);
    this.roots.set(name, root);
    return null;
  }

  /** Starts a program, or a service by its name; `done` is called when other hosts can count on it. */
  start(name: NodeId, program: ProgramToRun, done: Done): void {
    this.programs.start(this.get(name), program, {
      begun: (running, server) => {
        this.waiting.set(running, done);
        if (server !== undefined) this.addServer(name, server);
      },
      refused: done,
    });
  }

  /** Runs a program to its end. */
  execute(
    name: NodeId,
    program: ProgramToRun,
    done: (end: CommandEnd) => void,
    onOutput?: OutputListener,
  ): void {
    this.programs.start(
      this.get(name),
      { ...program, isCommand: true },
      {
        begun: (running) => this.commands.add(running, basename(program.file), done, onOutput),
        refused: (why) => done(neverBegun(why)),
      },
    );
  }

  /** The way to make some of these machines containers (`Programs`). */
  containers(name: string): MakeContainer | string | null {
    return this.programs.containers(name);
  }

  /** Waits for a program of a container; `image` is shown as the server of this machine. */
  awaitContainer(name: NodeId, running: Running, image: string, done: Done): void {
    this.waiting.set(running, done);
    this.addServer(name, image);
  }

  private addServer(name: NodeId, server: StartedServer): void {
    this.servers.set(name, (this.servers.get(name) ?? new Set()).add(server));
  }

  /** Whether a program is a server that a test has named, and does not take requests yet. What it prints then is the same in each run. */
  isStartingServer(running: Running): boolean {
    return this.waiting.has(running) && Object.hasOwn(SERVER_PROGRAMS, running.program.file);
  }

  /** Ends all programs, and removes their files. */
  close(): void {
    this.programs.close();
  }

  /** Calls back once all programs that now run on a machine are ready. */
  awaitAll(name: NodeId, done: Done): void {
    this.awaitThese(this.startedOn(this.get(name)), done);
  }

  /** Programs that run on a machine, without commands. */
  private startedOn(host: Host): Running[] {
    return [...this.programs.runningOn(host)].filter((one) => !this.commands.has(one));
  }

  private awaitThese(running: readonly Running[], done: Done): void {
    let left = running.length;
    if (left === 0) done(null);
    for (const one of running)
      this.waiting.set(one, (error) => {
        if (error !== null) left = 0;
        if (--left <= 0) done(error);
      });
  }

  /** Calls back once others can count on all programs of a machine, as they are now. */
  lookAgain(name: NodeId, done: Done): void {
    const host = this.get(name);
    const running = this.startedOn(host);
    const names = new Set(running.map(({ program }) => program.file));
    const missing = [...(this.ends.get(name) ?? [])].find(([file, why]) => why !== null && !names.has(file));
    if (missing !== undefined) {
      const [file, why] = missing;
      done(`${name} is not ready: ${file === name ? 'it' : basename(file)} ${why}`);
      return;
    }
    const looked = running.filter((one) => this.programs.lookAgain?.(host, one) || !this.wereReady.has(one));
    this.awaitThese(looked, done);
  }

  /** Whether the test has ever started a program on a machine. */
  hasPrograms(name: NodeId): boolean {
    return this.ends.has(name) || this.startedOn(this.get(name)).length > 0;
  }

  /** Why nothing runs any more on a machine that had programs; null: something does, or they have come to their end. */
  whyDown(name: NodeId): string | null {
    if (this.startedOn(this.get(name)).length > 0) return null;
    const [file, why] = [...(this.ends.get(name) ?? [])].find(([, why]) => why !== null) ?? [];
    return file === undefined ? null : `${basename(file)} ${why}`;
  }

  private noteEnd({ name }: Host, { program }: Running, why: string | null): void {
    this.ends.set(name, (this.ends.get(name) ?? new Map()).set(program.file, why));
  }

  private readyWithin(time: Nanos, running: Running): void {
    this.sim.at(this.sim.now + time, () => this.answer(running, null));
  }

  /** Calls back about the start of a program; false where nothing waits for it. */
  private answer(running: Running, error: string | null): boolean {
    const done = this.waiting.get(running);
    if (error === null) this.wereReady.add(running);
    this.waiting.delete(running);
    done?.(error);
    return done !== undefined;
  }
}

function nameBefore({ program }: Running, how: string | null): string | null {
  return how && `${basename(program.file)} ${how}`;
}

function howItFailed(host: NodeId, { code, error, how, printed }: ProcessEnd, when: string): string {
  const ended = `on ${host} ended with exit code ${code}${when}`;
  if (printed !== undefined) return `${ended}: ${printed.error}`;
  if (error === undefined) return ended;
  const { error: what, at } = thrownBy(error);
  return `${ended}: ${explained(what, { how })}${at === undefined ? '' : ` at ${at}`}`;
}
