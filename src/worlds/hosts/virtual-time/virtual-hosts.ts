import { basename, dirname, resolve } from 'node:path';
import { coverHappenings } from '../../../core/coverage/happenings.ts';
import { outside } from '../../../core/determinism/thread-state.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import { SERIALIZED_EVENT } from '../../../core/function-test/judging/database-events.ts';
import type { Place } from '../../../core/function-test/run/failure.ts';
import type { Hosts, ProgramToStart } from '../../../core/function-test/run/hosts.ts';
import type { TestRun } from '../../../core/function-test/run/test-run.ts';
import { TESTER } from '../../../core/function-test/run/tester.ts';
import type { Done } from '../../../core/function-test/tools/backend.ts';
import type { Servers } from '../../../core/spec/outcome.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { type CommandEnd, failedToStart } from '../../../core/world/command-end.ts';
import { allOf } from '../../../core/world/happening.ts';
import type { CallOrigin, TestSurvey } from '../../../core/world/interleaving.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { Cancel, World } from '../../../core/world/world.ts';
import type { ProgramPaths } from '../../node/files/program-paths.ts';
import { DEFAULT_START_DATE, Host, type HostListener, type Running } from '../../node/machine/host.ts';
import { createLan } from '../../node/machine/lan-in.ts';
import { keepScopes } from '../../node/modules/scopes.ts';
import { declareSourceUrls } from '../../node/modules/source-urls.ts';
import { evaluateOn } from '../../node/process/evaluate.ts';
import type { Process } from '../../node/process/process.ts';
import { type ProgramToRun, withRealPaths } from '../../node/process/program.ts';
import { watchResponses } from '../../sim/faults/early-responses.ts';
import { type HostsOfRun, scheduleHalt } from '../../sim/moments/halt.ts';
import { runSimulation } from '../../sim/run.ts';
import { Simulation } from '../../sim/simulation.ts';
import type { Lan } from '../../sim/sockets/lan.ts';
import { worldOf } from '../../sim/world.ts';
import { tryStat } from '../../traced/disk/real-files.ts';
import { runStateOf } from '../../traced/kernel/run-state.ts';
import { schedulingOf } from '../../traced/schedule/scheduling.ts';
import type { OutputListener } from './commands.ts';
import { Interleaver } from './interleaving/interleaver.ts';
import type { StartListener } from './launcher.ts';
import type { MachineInputs } from './machine-inputs.ts';
import { NetworkHints } from './network-hints.ts';
import { observeProcesses } from './observe-processes.ts';
import { processCaller } from './process-caller.ts';
import { type ProgramListener, ProgramStates } from './program-states.ts';
import { provideModules } from './provide-modules.ts';
import { recordPrograms } from './record-programs.ts';
import { RequestLog } from './requests/request-log.ts';
import { NodeLauncher } from './simulated/node-launcher.ts';
import { DatabaseWatch } from './simulated/services/transactions/database-watch.ts';
import { Startup, type StartupOptions } from './startup.ts';
import { TesterProcess } from './tester-process.ts';
import type { HostRoot, TracedLauncher, TracedOptions } from './traced/traced-launcher.ts';
import { nameOf, type Tracing } from './tracing.ts';

export interface VirtualHostsOptions extends Pick<TracedOptions, 'onNewHost'> {
  readonly inputs: MachineInputs;
  readonly tracing: Tracing;
  /** Whether to only load the test file, in order to list its tests, without running any. */
  readonly onlyLoads?: boolean;
  /** Whether to record, from the beginning of the run, the lines at which the test waits. */
  readonly isWatched?: boolean;
  /** Reruns the test to find the line at which it waits. */
  readonly findPlace?: (() => Promise<Place>) | undefined;
  /** Makes the run watch the test's startup. */
  readonly startup?: StartupOptions | undefined;
}

type Command = ProgramToStart & Pick<ProgramToRun, 'input'>;

/** The hosts of a function test in virtual time. Each program on them is either simulated or traced. */
export class VirtualHosts implements Hosts {
  readonly tester: TesterProcess;
  readonly startup: Startup | undefined;
  readonly notes: string[] = [];
  readonly hints = new NetworkHints({
    all: () => this.hosts.values(),
    stateOf: (host) => this.states.stateOf(host),
  });
  suite: Hosts['suite'];
  private readonly run: TestRun;
  private readonly options: VirtualHostsOptions;
  readonly sim: Simulation;
  private readonly lan: Lan;
  readonly date: number;
  private readonly interleaver: Interleaver | undefined;
  private readonly paths: ProgramPaths;
  private readonly hosts = new Map<NodeId, Host>();
  private readonly roots = new Map<Host, HostRoot>();
  private readonly states: ProgramStates;
  private readonly listener: HostListener;
  private readonly simulated: NodeLauncher;
  /** Created for the first traced program, since many runs have none. */
  private traced: TracedLauncher | undefined;
  /** Maps each resolved simulated program to the program as the test specified it. Emulators are not included. */
  private readonly requests = new Map<ProgramToRun, ProgramToRun>();
  /** Images of the services that `compose` has started. */
  private usedImages: TestSpec['images'];
  private usedVariables: TestSpec['variables'];
  private readonly databases = new DatabaseWatch((observation) => {
    if (observation.f !== SERIALIZED_EVENT || !this.tester.allowsSerialTransactions)
      this.run.recording.observe(observation);
  });

  constructor(run: TestRun, options: VirtualHostsOptions) {
    const { task, random, coverage } = run;
    const { date = DEFAULT_START_DATE, script, halt } = task;
    const onHappening = allOf([task.onHappening, coverage && coverHappenings(coverage)]);
    this.run = run;
    this.options = options;
    this.sim = new Simulation({
      random: random.fork('world'),
      steady: script?.steady ?? false,
      fileSystem: task.fileSystem,
      coverage,
      ...(onHappening && { onHappening }),
    });
    this.paths = options.inputs.attach(this.sim, run.recording);
    this.startup = options.startup && new Startup(this.sim, options.startup);
    this.tester = new TesterProcess(run, this.sim, this.startup);
    this.date = date;
    this.lan = createLan(this.sim);
    this.lan.onRefused = this.hints.onRefused;
    this.interleaver = task.interleaving && new Interleaver(run, this);
    const requests = new RequestLog(run.recording, this.interleaver);
    this.lan.onConnection = (client, server) => {
      if (client.host !== server.host) {
        const taps = run.restarts.onConnection(client.host.name, server.host.name, server.local.port);
        client.addTap(taps.client);
        server.addTap(taps.server);
      }
      const isOfCommand = this.interleaver?.clients.onConnection(client, server);
      if (isOfCommand || client.owner === this.tester.process) requests.watch(client, server);
      this.interleaver?.onConnection(client, server);
    };
    this.states = new ProgramStates(this.sim, (host) => this.runningOn(host));
    const listener = this.states.observe(this.programListener());
    this.listener = this.sim.instrument ? this.interleaver!.callers.filterLines(listener) : listener;
    this.simulated = new NodeLauncher(this.sim, options.inputs);
    watchResponses(this.sim);
    keepScopes(halt?.evaluates ?? false);
    declareSourceUrls(halt?.isInspected ?? false);
    scheduleHalt({ sim: this.sim, hosts: this.hostsAtHalt() }, halt);
  }

  get names(): readonly NodeId[] {
    return [...this.hosts.keys()];
  }

  now(): Nanos {
    return this.sim.now;
  }

  after(delay: Nanos, wake: () => void): Cancel {
    return this.asWorld().after(delay, wake);
  }

  /** Returns the host with this name, and creates it if it is new. */
  add(name: NodeId): Host {
    const existing = this.hosts.get(name);
    if (existing !== undefined) return existing;
    const { sim, date, paths, listener, options } = this;
    const host = new Host(sim, {
      name,
      network: this.lan.join(name, sim.join(name)),
      random: sim.random.fork(`machine/${name}`),
      date,
      folders: paths.folders,
      listener,
    });
    if (options.tracing.isMixed) host.installedIn = options.inputs.path;
    sim.machines.set(name, host);
    this.hosts.set(name, host);
    this.traced?.updateHostsFiles();
    return host;
  }

  /** The simulated and the traced programs of a host. */
  runningOn(host: Host): Running[] {
    return [...host.running, ...(this.traced?.runningOn(host) ?? [])];
  }

  /** The variables that a container gives all of its programs. */
  containerEnvOf(host: Host): Readonly<Record<string, string>> {
    return this.traced?.containerEnvOf(host) ?? {};
  }

  touchIfTraced(host: NodeId, path: string): void {
    this.traced?.touch(this.add(host), path);
  }

  addressOf(host: NodeId): string {
    return this.add(host).network.address;
  }

  setRoot(name: NodeId, path: string, kept: readonly string[]): string | null {
    const folder = this.paths.real(path);
    if (!outside(() => tryStat(folder))?.isDirectory()) return `there is no folder ${folder}`;
    const host = this.add(name);
    const existing = this.roots.get(host)?.root.folder;
    if (existing !== undefined)
      return existing === folder ? null : `${name} has another root already: ${existing}`;
    if (host.isUsed) return `${name} can't get a root any more: something has run there`;
    if (this.options.tracing.isOff)
      return `${name} has a root of its own, so its programs are real ones, and here all are simulated: leave out --world sim`;
    this.roots.set(host, {
      root: { folder, owners: null, mounts: [], readOnly: false, hostname: name },
      kept,
    });
    return null;
  }

  isUsed(host: NodeId): boolean {
    return this.add(host).isUsed;
  }

  outputOf(host: NodeId): string {
    return this.run.outputs.textOf(host);
  }

  start(host: NodeId, request: ProgramToStart, onReady: Done): void {
    const { folder, ...program } = request;
    let started: Running | undefined;
    const isListening = () => started !== undefined && this.states.isListening(started);
    const done = this.startup?.onStart(request, isListening, onReady) ?? onReady;
    this.launch(
      this.add(host),
      { ...program, cwd: folder },
      {
        begun: (running, server) => {
          started = running;
          this.states.awaitReady(running, done);
          if (server !== undefined) this.states.addServer(host, server);
        },
        refused: done,
      },
    );
  }

  execute(host: NodeId, program: Command, done: (end: CommandEnd) => void, onOutput?: OutputListener): void {
    this.interleaver?.onCommand();
    this.runCommand(host, program, this.startup?.onRun(done) ?? done, onOutput);
  }

  ready(host: NodeId, done: Done): void {
    this.states.awaitAll(this.add(host), done);
  }

  stillReady(name: NodeId, done: Done): void {
    const host = this.add(name);
    this.states.awaitStillReady(
      host,
      (running) => this.traced?.recheckReadiness(host, running) ?? false,
      done,
    );
  }

  servers(): Servers {
    return this.states.servers();
  }

  survey(): TestSurvey | undefined {
    return this.interleaver?.result;
  }

  callOrigins(): readonly CallOrigin[] | undefined {
    return this.run.task.interleaving?.findsCallers && this.interleaver!.callers.origins;
  }

  images(): TestSpec['images'] {
    return this.usedImages;
  }

  variables(): TestSpec['variables'] {
    return this.usedVariables;
  }

  readonly compose: Hosts['compose'] = (files, options, done) => {
    const { sim, run, states, lan, date } = this;
    const { tracing } = this.options;
    const name = files.map((path) => basename(path)).join(' ');
    const unavailable = tracing.whyNoContainers();
    if (unavailable !== undefined) return done(unavailable, []);
    const launcher = this.tracedLauncher(() => name);
    if (launcher === undefined) return;
    tracing.names.add(name);
    const paths = files.map((path) => resolve(dirname(run.task.file), this.paths.real(path)));
    sim.needsHost = true;
    sim.hostWork.push(async () => {
      // Imported lazily, since few tests use Compose.
      const { composeIn } = await import('./composed/compose-in.ts');
      const { recording, task } = run;
      const stack = await composeIn(
        {
          sim,
          hosts: this,
          lan,
          date,
          states,
          recording,
          launcher,
          mayEnd: run.ledger.permitted,
          signals: run.signals,
        },
        paths,
        options,
        {
          images: task.images,
          variables: task.variables,
          done,
        },
      );
      this.usedImages = { ...this.usedImages, ...stack?.images };
      const variables = { ...this.usedVariables, ...stack?.project.variables };
      if (Object.keys(variables).length > 0) this.usedVariables = variables;
      this.notes.push(...(stack?.imageNotes ?? []));
      this.suite = stack?.suite && launcher.suiteOf(stack.suite);
    });
  };

  asWorld(): World {
    return worldOf(this.sim, {
      nodes: this.names.filter((name) => name !== TESTER),
      client() {
        throw new Error('a function test has its own clients');
      },
    });
  }

  play(ended: Promise<void>): Promise<void> {
    const { run, tester, options } = this;
    const { file } = run.task;
    return runSimulation(this.sim, () => {
      tester.limitTime();
      // If the file cannot be loaded, the process ends, and `TesterProcess.onEnd` reports the error.
      this.states.awaitReady(
        this.add(TESTER).run({ file, args: [], env: {}, cwd: dirname(file), keepsModules: true }),
        (error) => {
          if (error !== null) return;
          if (options.onlyLoads) run.end();
          else tester.callTest(options.isWatched ?? false);
        },
      );
      return ended;
    });
  }

  realPath(path: string): string {
    return this.paths.real(path);
  }

  pendingWork(): readonly string[] {
    return this.tester.pendingWork();
  }

  async stop(): Promise<Readonly<Record<string, number>>> {
    this.traced?.close();
    const { events, now: nanos, network } = this.sim;
    const { sent, lost } = network;
    return { events, sent, lost, nanos, hosts: this.hosts.size - 1, ...runStateOf(this.sim).counts };
  }

  async findPlace(): Promise<Partial<Place>> {
    return (this.tester.wasStuck && (await this.options.findPlace?.())) || {};
  }

  private runCommand(
    host: NodeId,
    { folder, ...program }: Command,
    done: (end: CommandEnd) => void,
    onOutput?: OutputListener,
  ): void {
    this.launch(
      this.add(host),
      { ...program, cwd: folder, isCommand: true },
      {
        begun: (running) => this.states.commands.add(running, basename(program.file), done, onOutput),
        refused: (why) => done(failedToStart(why)),
      },
    );
  }

  /** Hands a program to the launcher that can run it. */
  private launch(host: Host, request: ProgramToRun, { begun, refused: reject }: StartListener): void {
    const { inputs, tracing } = this.options;
    const isInRoot = this.roots.has(host) || this.traced?.isContainer(host);
    const program = isInRoot ? request : withRealPaths(request, this.paths);
    const refused = (why: string) => {
      outside(() => inputs.started.cannotStart(why, program.cwd));
      reject(why);
    };
    // Prefix the host's name, because a program in an image differs from a program of the same name elsewhere, which may be simulated.
    const inRoot = isInRoot ? `${host.name}: ${program.file}` : null;
    if (inRoot !== null) tracing.names.add(inRoot);
    if (inRoot !== null && 'hasOwnDirectory' in program)
      refused(`${host.name} has a root of its own, so it takes no cwd; use sh -c 'cd DIRECTORY && ...'`);
    else if (inRoot === null && !tracing.traces(program))
      this.simulated.start(host, program, {
        refused,
        begun: (running, server) => {
          if (server === undefined && tracing.isMixed) this.requests.set(running.program, program);
          begun(running, server);
        },
      });
    else if (tracing.options.unsupported !== undefined)
      refused(`${host.name} has a root of its own: ${tracing.options.unsupported}`);
    else this.tracedLauncher(() => inRoot ?? nameOf(program))?.start(host, program, { begun, refused });
  }

  /** Returns the traced launcher, or undefined if the tracer is not loaded yet. The run then restarts with the named program traced. */
  private tracedLauncher(name: () => string): TracedLauncher | undefined {
    const { sim, run, date, listener, roots } = this;
    const { launcher: Launcher, onNeeded } = this.options.tracing.options;
    const { path, started } = this.options.inputs;
    const { onNewHost } = this.options;
    const shared = { path, started, date, listener, roots, preload: this.interleaver?.preload };
    const scheduling = schedulingOf(run.task);
    if (Launcher === undefined) onNeeded?.(name());
    else this.traced ??= new Launcher(sim, { ...shared, scheduling, recording: run.recording, onNewHost });
    return this.traced;
  }

  private hostsAtHalt(): HostsOfRun {
    const { hosts, states } = this;
    const folder = dirname(this.run.task.file);
    return {
      get names() {
        return [...hosts.keys()].filter((name) => name !== TESTER);
      },
      hasPrograms: (host) => states.hasPrograms(this.add(host)),
      whyDown: (host) => states.whyDown(this.add(host)),
      evaluate: (host, expression, done) => evaluateOn(this.add(host), expression, done),
      execute: (host, { command: [file, ...args], input, onOutput, onEnd }) =>
        this.runCommand(host, { file, args, env: {}, folder, input }, onEnd, onOutput),
    };
  }

  private programListener(): ProgramListener {
    const { run, sim, states, hints, tester } = this;
    return {
      ...recordPrograms(run, { sim, states, hints, tester }),
      observer: observeProcesses(
        this.run,
        (process, isDescendant) => this.provide(process, isDescendant),
        (process) => this.interleaver?.ignoresErrorsOf(process) === true,
      ),
      onRefused: (_, { program }, why) => {
        const request = this.requests.get(program);
        if (request !== undefined) this.options.tracing.options.onNeeded?.(nameOf(request), why);
      },
    };
  }

  /** Gives a process the Momus modules that it can import. */
  private provide(process: Process, isDescendant: boolean): void {
    const { run, sim } = this;
    const host = process.kernel.name;
    const caller = processCaller(process, host, { sim, hosts: this, recording: run.recording });
    this.interleaver?.onProcess(process);
    const interleaver = host === TESTER && !isDescendant ? this.interleaver : undefined;
    // A suspended test no longer records operations or invariants.
    const isAlive = () => caller.isAlive() && !(interleaver !== undefined && run.trialProgress.isSuspended);
    const tools = run.backendFor({ ...caller, isAlive, onStep: interleaver?.onStep.bind(interleaver) });
    if (host === TESTER && isDescendant) this.startup?.end();
    const backend = this.startup?.watchTools(tools) ?? tools;
    if (host === TESTER && !isDescendant) {
      this.options.inputs.showShellTo(process);
      this.tester.attach(process, backend);
    } else {
      provideModules(process, backend, run.task.file);
      process.modules.provide('momus/service', () => this.databases.reportsOf(host));
    }
  }
}
