import { basename, dirname, resolve } from 'node:path';
import { coverHappenings } from '../../../core/coverage/happenings.ts';
import { outside } from '../../../core/determinism/thread-state.ts';
import { thrownBy } from '../../../core/errors/thrown.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import { KEPT_APART } from '../../../core/function-test/judging/database-events.ts';
import { messageRecorder } from '../../../core/function-test/program-messages/message-recorder.ts';
import { failureByExitCode, type Place, uncaughtIn } from '../../../core/function-test/run/failure.ts';
import type { Hosts, ProgramToStart } from '../../../core/function-test/run/hosts.ts';
import type { TestRun } from '../../../core/function-test/run/test-run.ts';
import { TESTER } from '../../../core/function-test/run/tester.ts';
import type { Done } from '../../../core/function-test/tools/backend.ts';
import { isDiskError } from '../../../core/ledger/classify.ts';
import type { Servers } from '../../../core/spec/outcome.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import type { CommandEnd } from '../../../core/world/command-end.ts';
import { usualTimeLimit } from '../../../core/world/function-tests.ts';
import { allOf } from '../../../core/world/happening.ts';
import { formatDuration, type Nanos } from '../../../core/world/nanos.ts';
import { semanticsOf } from '../../../core/world/semantics.ts';
import type { Cancel, Observation, World } from '../../../core/world/world.ts';
import { hostFoldersOf } from '../../node/files/project-folders.ts';
import { BEGINNING } from '../../node/machine/host.ts';
import { keepScopes } from '../../node/modules/scopes.ts';
import { evaluateOn } from '../../node/process/evaluate.ts';
import { pendingWorkOf } from '../../node/process/pending-work.ts';
import type { Process } from '../../node/process/process.ts';
import type { ProcessEnd } from '../../node/process/process-end.ts';
import { type HostsOfRun, haltIn } from '../../sim/moments/halt.ts';
import { runSimulation } from '../../sim/run.ts';
import { Simulation } from '../../sim/simulation.ts';
import { worldOf } from '../../sim/world.ts';
import { lookBehind } from '../../traced/disk/look-at.ts';
import { runStateOf } from '../../traced/kernel/run-state.ts';
import { Machines, type MachinesListener } from './machines.ts';
import type { NetworkHints } from './network-hints.ts';
import { observeProcesses } from './observe-processes.ts';
import { processCaller } from './process-caller.ts';
import type { MakePrograms, RunOfPrograms } from './programs.ts';
import { provideModules, provideTestModules, type TestFile } from './provide-modules.ts';
import { serverText } from './server-text.ts';
import { DatabaseWatch } from './simulated/services/transactions/database-watch.ts';
import { StuckTest } from './stuck-test.ts';

export interface VirtualHostsOptions {
  readonly programs: MakePrograms<RunOfPrograms>;
  /** Called with the process of the test before its file is loaded. */
  readonly onTester: (process: Process) => void;
  /** Whether the file of the test is loaded, to know its tests, and none is run. */
  readonly onlyLoads?: boolean;
  /** Whether the lines at which the test waits are noted from its beginning. */
  readonly isWatched?: boolean;
  /** Finds the line at which the test waits by a repetition of its run. */
  readonly findPlace?: () => Promise<Place>;
}

/** Simulated machines, with the test's function as a process on one of them. */
export class VirtualHosts implements Hosts {
  readonly hints: NetworkHints;
  private readonly run: TestRun;
  private readonly options: VirtualHostsOptions;
  private readonly sim: Simulation;
  private readonly machines: Machines;
  private readonly stuck: StuckTest;
  /** The process in which the file of the test is loaded. */
  private tester!: Process;
  testFile!: TestFile;
  /** Keeps that process alive until the test is over. */
  private readonly stays = { keepsAlive: true, abandon() {} };
  /** Images of the services that `compose` has started. */
  private usedImages: TestSpec['images'];
  private usedVariables: TestSpec['variables'];
  readonly notes: string[] = [];
  /** Whether the test doesn't ask what transactions do to each other. */
  private allowsSerialTransactions = false;
  private readonly databases = new DatabaseWatch((observation) => {
    if (observation.f !== KEPT_APART || !this.allowsSerialTransactions)
      this.run.recording.observe(observation);
  });

  constructor(run: TestRun, options: VirtualHostsOptions) {
    const { task, random, recording, coverage } = run;
    const { file, date = BEGINNING, fileSystem, script, halt } = task;
    const onHappening = allOf([task.onHappening, coverage && coverHappenings(coverage)]);
    this.run = run;
    this.options = options;
    this.sim = new Simulation({
      random: random.fork('world'),
      steady: script?.steady ?? false,
      semantics: semanticsOf({ ...task, written: true }),
      coverage,
      ...(onHappening && { onHappening }),
    });
    this.stuck = new StuckTest(this.sim, (failure) => run.end(failure));
    this.machines = new Machines(this.sim, {
      folders: hostFoldersOf(file),
      date,
      fileSystem,
      programs: options.programs,
      listener: this.listener(),
      recording,
    });
    this.hints = this.machines.hints;
    keepScopes(halt?.evaluates ?? false);
    haltIn({ sim: this.sim, hosts: this.hostsAtHalt() }, halt);
  }

  get names(): readonly NodeId[] {
    return this.machines.names;
  }

  now(): Nanos {
    return this.sim.now;
  }

  after(delay: Nanos, wake: () => void): Cancel {
    return this.asWorld().after(delay, wake);
  }

  add(name: NodeId): void {
    this.machines.get(name);
  }

  addressOf(host: NodeId): string {
    return this.machines.get(host).network.address;
  }

  setRoot(host: NodeId, folder: string, kept: readonly string[]): string | null {
    if (!outside(() => lookBehind(folder))?.isDirectory()) return `there is no folder ${folder}`;
    const root = { folder, owners: null, mounts: [], readOnly: false, hostname: host };
    return this.machines.setRoot(host, root, kept);
  }

  isUsed(host: NodeId): boolean {
    return this.machines.get(host).isUsed;
  }

  outputOf(host: NodeId): string {
    return this.run.outputs.textOf(host);
  }

  start(host: NodeId, { folder, ...program }: ProgramToStart, done: Done): void {
    this.machines.start(host, { ...program, cwd: folder }, done);
  }

  execute(host: NodeId, { folder, ...program }: ProgramToStart, done: (end: CommandEnd) => void): void {
    this.machines.execute(host, { ...program, cwd: folder }, done);
  }

  ready(host: NodeId, done: Done): void {
    this.machines.awaitAll(host, done);
  }

  stillReady(host: NodeId, done: Done): void {
    this.machines.lookAgain(host, done);
  }

  servers(): Servers {
    return Object.fromEntries(
      [...this.machines.servers].map(([name, servers]) => [name, [...servers].map(serverText).join(' · ')]),
    );
  }

  images(): TestSpec['images'] {
    return this.usedImages;
  }

  variables(): TestSpec['variables'] {
    return this.usedVariables;
  }

  readonly compose: Hosts['compose'] = (files, options, done) => {
    const { sim, machines, run } = this;
    const { file } = run.task;
    const makeContainer = machines.containers(files.map((path) => basename(path)).join(' '));
    if (typeof makeContainer === 'string') done(makeContainer, []);
    if (typeof makeContainer !== 'function') return;
    const paths = files.map((path) => resolve(dirname(file), path));
    sim.needsHost = true;
    sim.hostWork.push(async () => {
      // Loaded only here, since few tests have services of compose files.
      const { composeIn } = await import('./composed/compose-in.ts');
      const { recording, task } = run;
      const stack = await composeIn({ sim, machines, recording, makeContainer }, paths, options, {
        images: task.images,
        variables: task.variables,
        done,
      });
      this.usedImages = { ...this.usedImages, ...stack?.images };
      const variables = { ...this.usedVariables, ...stack?.project.variables };
      if (Object.keys(variables).length > 0) this.usedVariables = variables;
      this.notes.push(...(stack?.imageNotes ?? []));
    });
  };

  asWorld(): World {
    return worldOf(this.sim, {
      nodes: this.machines.names.filter((name) => name !== TESTER),
      client() {
        throw new Error('a test that is a function has its own clients');
      },
    });
  }

  play(ended: Promise<void>): Promise<void> {
    return runSimulation(this.sim, () => {
      this.load(() => (this.options.onlyLoads ? this.run.end() : this.callTest()));
      return ended;
    });
  }

  pendingWork(): readonly string[] {
    return pendingWorkOf(this.tester, this.stays);
  }

  async stop(): Promise<Readonly<Record<string, number>>> {
    this.machines.close();
    const { events, now, network } = this.sim;
    const { sent, lost } = network;
    return {
      events,
      sent,
      lost,
      nanos: now,
      hosts: this.machines.names.length - 1,
      ...runStateOf(this.sim).counts,
    };
  }

  async findPlace(): Promise<Partial<Place>> {
    return (this.stuck.isEnded && (await this.options.findPlace?.())) || {};
  }

  /** Loads the file of the test into its process, then goes on with `next`. What goes wrong is reported when that process ends. */
  private load(next: () => void): void {
    const { file, timeLimit = usualTimeLimit('sim') } = this.run.task;
    const tooLong = `the test has not ended after ${formatDuration(timeLimit)} of virtual time`;
    this.sim.at(timeLimit, () => this.stuck.endSoon(this.tester, tooLong));
    this.machines.run(TESTER, { file, args: [], env: {}, cwd: dirname(file) }, (error) => {
      if (error === null) next();
    });
  }

  private callTest(): void {
    const { testFile, tester, run } = this;
    const { file, test, parameters = {} } = run.task;
    if (this.options.isWatched) this.stuck.watch(tester);
    this.stuck.endWithoutHope(tester, this.stays);
    const declared = testFile.declared.find(({ name }) => name === test);
    if (declared === undefined) throw new Error(`${file} has no test "${test}"`);
    this.allowsSerialTransactions = declared.serialTransactions === true;
    tester.enter(() =>
      testFile.run(declared, parameters, (thrown) =>
        thrown
          ? run.fail(thrown.error)
          : run.returned(this.stuck.late ?? failureByExitCode(tester.realm.process.exitCode)),
      ),
    );
  }

  private hostsAtHalt(): HostsOfRun {
    const { machines, run } = this;
    const cwd = dirname(run.task.file);
    return {
      get names() {
        return machines.names.filter((name) => name !== TESTER);
      },
      hasPrograms: (host) => machines.hasPrograms(host),
      whyDown: (host) => machines.whyDown(host),
      evaluate: (host, expression, done) => evaluateOn(machines.get(host), expression, done),
      execute: (host, { command: [file, ...args], input, onOutput, onEnd }) =>
        machines.execute(host, { file, args, env: {}, cwd, input }, onEnd, onOutput),
    };
  }

  private listener(): MachinesListener {
    const { recording, ledger, outputs } = this.run;
    const recorder = messageRecorder(recording, ledger);
    return {
      onLine: ({ name }, running, line) => recorder.line(running, basename(running.program.file), name, line),
      observer: observeProcesses(this.run, (process, isDescendant) => this.provide(process, isDescendant)),
      onStart() {},
      onOutput: ({ name }, running, stream, text) => {
        outputs.add(name, text, this.sim.now, !this.machines.isStartingServer(running));
        const level = stream === 'stderr' ? 'error' : 'log';
        this.sim.tracer?.record({ what: 'console', node: name, level, text });
      },
      onEnd: ({ name }, running, end, isAwaited) => {
        const { process, program } = running;
        recording.lose(process ?? running, name, 'its program has ended');
        if (process === this.tester) this.endByProcess(end);
        else if (end.code !== 0) recording.observe(this.crashOf(name, program.file, end, isAwaited));
      },
      onKilled: (host, running) => {
        recording.lose(running.process ?? running, host.name, 'killed');
        recording.lose(host.name, host.name, 'killed');
      },
    };
  }

  /** Gives a process what it can import of Momus. */
  private provide(process: Process, isDescendant: boolean): void {
    const { run, machines, sim } = this;
    const { recording } = run;
    const host = process.kernel.name;
    const backend = run.backendFor(processCaller(process, host, { sim, machines, recording }));
    if (host !== TESTER || isDescendant) {
      provideModules(process, backend, run.task.file);
      process.modules.provide('momus/service', () => this.databases.reportsOf(host));
      return;
    }
    this.tester = process;
    this.options.onTester(process);
    process.handles.add(this.stays);
    provideTestModules(process, backend, run.task.file, (testFile) => {
      this.testFile = testFile;
    });
  }

  /** The test's own process has ended: by `process.exit`, by an error that nobody caught, or since its file can't be loaded. */
  private endByProcess({ code, error, how, on }: ProcessEnd): void {
    const { run } = this;
    if (on === undefined)
      run.fail(error ?? new Error(`the test ended its own process with exit code ${code}`));
    else run.fail(error, uncaughtIn(run.task.file, how, on));
  }

  /** Describes a program that ended by itself, with an error. Where the test awaited its start, the test decides what that means. */
  private crashOf(node: NodeId, file: string, end: ProcessEnd, isAwaited: boolean): Observation {
    const { code, error, how, printed } = end;
    // Stopping is a legitimate reaction to a failing disk, unlike an unrelated exception.
    const diskFault =
      error === undefined || isDiskError(error) ? this.run.ledger.diskFaults.of(node) : undefined;
    if (diskFault !== undefined && !isAwaited)
      this.run.ledger.addNote(`${basename(file)} on ${node} stopped, which is legitimate: ${diskFault}`);
    const reason = end.expected ?? (isAwaited ? 'its start was awaited' : diskFault);
    const expected = reason === undefined ? {} : { expected: reason };
    const process = basename(file);
    const hintFor = (text: string) => {
      const hint = this.hints.explain(text, node);
      return hint === undefined ? {} : { hint };
    };
    if (error === undefined) {
      // Its output is all that there is to say why.
      const log = printed?.log ?? this.run.outputs.lastLines()[node] ?? [];
      const why = printed?.error ?? `ended with exit code ${code}`;
      const value = { process, code, log, ...expected, ...hintFor(why) };
      return { f: 'process/exit', node, value, error: why };
    }
    const { error: what, at = null, stack } = thrownBy(error);
    const value = { at, stack, ...expected, ...(how && { how: `${how} in ${process}` }), ...hintFor(what) };
    return { f: 'process/crash', node, value, error: what };
  }
}
