import { dirname, join, resolve } from 'node:path';
import { LEFT_OUT } from '../../../../histories/fault-events.ts';
import type { PendingChange } from '../../../../histories/stuck-events.ts';
import type { Coverage } from '../../../core/coverage/coverage.ts';
import { outside } from '../../../core/determinism/thread-state.ts';
import { StartError, UnsupportedStartError } from '../../../core/errors/start-error.ts';
import type { Aim } from '../../../core/faults/aim.ts';
import type { FileSystemKind } from '../../../core/faults/durability.ts';
import {
  CLIENTS,
  type Fault,
  isMaintenance,
  type MaintenanceFault,
  type NodeId,
} from '../../../core/faults/fault.ts';
import { extendToNeighbour } from '../../../core/faults/other-links.ts';
import { DiskFaultLog } from '../../../core/ledger/disk-fault-log.ts';
import { ClientProgramError } from '../../../core/world/client-program.ts';
import type { Halt } from '../../../core/world/halt.ts';
import type { HappeningListener } from '../../../core/world/happening.ts';
import { callHook } from '../../../core/world/hooks.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { nodeScript } from '../../../core/world/node-script.ts';
import type { NodeLocation, ProcessDeployment } from '../../../core/world/process-deployment.ts';
import { lineObservation, PROGRAM_OUTPUT } from '../../../core/world/program-lines.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { STOP_SIGNALS } from '../../../core/world/stop-rules.ts';
import { placementOf } from '../../../core/world/topology.ts';
import type { Version } from '../../../core/world/versions.ts';
import type {
  IntegrityResult,
  Laggard,
  ServerHealth,
  ServerListener,
  World,
} from '../../../core/world/world.ts';
import { keepLogs } from '../../servers/kept-logs.ts';
import { logLevelOf } from '../../servers/log-level.ts';
import { launchedIn } from '../../servers/node-versions.ts';
import { HAS_LEFT } from '../../servers/process-faults.ts';
import { inputsOf, type RunInputs } from '../../servers/run-inputs.ts';
import { clockJumpOf, linkFault } from '../../servers/shutdown-world.ts';
import { unsupportedStartIn } from '../../servers/unsupported-features.ts';
import { performAimed, performAtSite, untilCaughtUp } from '../../sim/faults/aimed-faults.ts';
import { effectOf, healAll } from '../../sim/faults/inject.ts';
import { type HostsOfRun, scheduleHalt } from '../../sim/moments/halt.ts';
import { Simulation } from '../../sim/simulation.ts';
import { worldOf } from '../../sim/world.ts';
import type { StreamHandle } from '../bindings/network/stream-handle.ts';
import { fixPaths, pathsOf } from '../files/program-paths.ts';
import { hostFoldersOf } from '../files/project-folders.ts';
import { DEFAULT_START_DATE, Host, type HostListener } from '../machine/host.ts';
import { createLan } from '../machine/lan-in.ts';
import { keepScopes } from '../modules/scopes.ts';
import { declareSourceUrls } from '../modules/source-urls.ts';
import { evaluateOn } from '../process/evaluate.ts';
import { CONTROL, ControlNode, type ModuleEnvironment } from './control-node.ts';
import type { ControlTask, SimulationCalls } from './control-process/protocol.ts';
import { BorrowedSocket } from './http/borrowed-socket.ts';
import { LeaderTracker } from './leader-tracker.ts';
import type {
  ClientMachine,
  ClientMachineOptions,
  NodeListener,
  NodeServers,
  NodeServersOptions,
} from './node-servers.ts';
import { SimulatedServers } from './simulated-servers.ts';

export interface ServersOptions
  extends Pick<ControlTask, 'module' | 'system' | 'workload' | 'results' | 'bugs' | 'parameters'> {
  /** The system's deployment. Only its commands are read here, to find the programs' files. */
  readonly deployment: ProcessDeployment;
  /** Whether `module` is a user's file rather than a built-in system. If so, it determines the project directory. */
  readonly isOfUser?: boolean;
  /** Creates the environment of a user's module. Without it, the module sees no variables. */
  readonly environment?: ((inputs: RunInputs) => ModuleEnvironment) | undefined;
  readonly nodes: readonly NodeId[];
  readonly random: RandomStream;
  readonly fileSystem?: FileSystemKind | undefined;
  /** Whether all disks are synced once the servers are ready. */
  readonly syncsAtStart?: boolean | undefined;
  /** Whether a `LeaderTracker` replaces the polls at fixed intervals. */
  readonly tracksElections?: boolean | undefined;
  /** The versions that the nodes may run, in a test with upgrades. */
  readonly versions?: readonly Version[] | undefined;
  /** Whether nodes leave and rejoin the cluster. Default: false. */
  readonly changesMembers?: boolean | undefined;
  /** Whether a shared client program starts with the servers, and not at the first operation. */
  readonly startsClients?: boolean | undefined;
  /** Timeout of an operation, in ns. */
  readonly timeout: Nanos;
  /** Whether a packet's delay and loss depend only on its link and send time (see `StatelessRandomSource`). */
  readonly steady?: boolean | undefined;
  readonly onHappening?: HappeningListener | undefined;
  readonly coverage?: Coverage | undefined;
  readonly halt?: Halt | undefined;
  /** Whether the first node's network faults also hit the clients. Otherwise clients can always reach every node. */
  readonly faultyClients?: boolean | undefined;
  /** Directory for the servers' logs, or null to discard them. */
  readonly folder: string | null;
  /** Creates the servers of a node; default: `SimulatedServers`. */
  readonly machine?: ((options: NodeServersOptions) => NodeServers) | undefined;
  /** Creates the machine of client programs, when the first one starts. Absent if programs cannot be traced. */
  readonly clientMachine?: ((options: ClientMachineOptions) => ClientMachine) | undefined;
}

/** A node's directories on its simulated machine. These paths are unlikely to collide with mounted directories of the real disk. */
const DATA = '/node/data';
const HOME = '/node/home';

/** Creates a world of unmodified servers. Each node runs on its own simulated machine, in virtual time. */
export function serversWorld(options: ServersOptions): World {
  const run = new ServersRun(options);
  return run.world();
}

class ServersRun {
  private readonly options: ServersOptions;
  private readonly sim: Simulation;
  private readonly control: ControlNode;
  private readonly controlHost: Host;
  private readonly environment: ModuleEnvironment | undefined;
  private readonly machines = new Map<NodeId, NodeServers>();
  private readonly locations: readonly NodeLocation[];
  private readonly diskFaults = new DiskFaultLog(() => this.sim.now);
  private leaders: readonly NodeId[] = [];
  private tracker: LeaderTracker | undefined;
  private pollsLeaders = true;
  private readonly tracedRoles = new Map<NodeId, boolean>();
  private clientMachine: ClientMachine | undefined;
  private clientTimeout: Nanos;
  private exits = 0;
  private clockJumps: Nanos = 0;
  private keepsWaiting: ((change: PendingChange) => boolean) | undefined;
  private serverListener: ServerListener | undefined;
  /** When the last exit was sent to the control process. */
  private lastExitAt: Nanos | undefined;
  /** Replaces real paths with fixed paths in text that enters the history. */
  private readonly portable: (text: string) => string;

  constructor(options: ServersOptions) {
    const { nodes, random, steady = false, onHappening, deployment, module, folder } = options;
    this.options = options;
    this.clientTimeout = options.timeout;
    const sim = new Simulation({
      random,
      steady,
      coverage: options.coverage,
      fileSystem: options.fileSystem,
      linkLatency: deployment.linkLatency,
      ...(onHappening && { onHappening }),
    });
    this.sim = sim;
    if (options.isOfUser) inputsOf(sim).entry = module;
    if (options.isOfUser) this.environment = options.environment?.(inputsOf(sim));
    const view = inputsOf(sim).paths;
    this.portable = (text) => view.seenIn(text);
    this.control = new ControlNode(sim, this.portable);
    const lan = createLan(sim);
    if (options.tracksElections) lan.onPayload = (from, to) => this.tracker?.noteMessage(from, to);
    const networks = [...nodes, CLIENTS].map((name) => lan.join(name, sim.join(name)));
    this.locations = nodes.map((id, i) => ({
      id,
      number: i + 1,
      ...placementOf(deployment.roles, id),
      address: networks[i]!.address,
      data: DATA,
      home: HOME,
    }));
    const { versions = [] } = options;
    for (const { directory } of versions)
      if (directory && view.seen(directory) === directory) view.add('release', directory);
    const scripts = [undefined, ...versions].flatMap((version) =>
      programsOf(deployment, this.locations, version),
    );
    const visible = hostFoldersOf(CONTROL, module, ...scripts);
    const { folders } = fixPaths(sim, visible, view);
    const { machine = (nodeOptions) => new SimulatedServers(nodeOptions, folders) } = options;
    for (const [i, location] of this.locations.entries()) {
      const logs = folder === null ? null : join(folder, 'logs', location.id);
      const servers = machine({
        sim,
        location,
        logs,
        network: networks[i]!,
        listener: this.nodeListener(),
        random: sim.random.fork(`machine/${location.id}`),
        date: DEFAULT_START_DATE,
        restart: () => this.control.send((remote) => remote.start(location.id)),
      });
      this.machines.set(location.id, servers);
    }
    this.controlHost = new Host(sim, {
      name: CLIENTS,
      network: networks.at(-1)!,
      random: sim.random.fork(`machine/${CLIENTS}`),
      date: DEFAULT_START_DATE,
      folders,
      listener: this.controlListener(),
    });
    sim.machines.set(CLIENTS, this.controlHost);
    keepScopes(options.halt?.evaluates ?? false);
    declareSourceUrls(options.halt?.isInspected ?? false);
    scheduleHalt({ sim, hosts: this.hostsAtHalt() }, options.halt);
  }

  world(): World {
    const { sim, control, options, diskFaults } = this;
    const world = worldOf(sim, {
      nodes: options.nodes,
      client: (process, stream) => control.client(process, this.clientTimeout, stream),
      changesMembers: options.deployment.members !== undefined,
    });
    const health = this.health();
    return {
      ...world,
      can: (fault) => fault.startsWith('maintenance/') || world.can(fault),
      ...(options.deployment.integrity && {
        checkIntegrity: () =>
          control.ask((remote, done) => remote.checkIntegrity(done)) as Promise<IntegrityResult[]>,
      }),
      watchServers: (listener) => {
        this.serverListener = listener;
      },
      primaries: () => this.leaders,
      setClientTimeout: (timeout) => {
        this.clientTimeout = timeout;
      },
      health,
      inject: async (fault: Fault & Aim) => {
        if (fault.on === 'caught-up') await untilCaughtUp(sim, health, fault);
        diskFaults.inject(fault);
        this.clockJumps += clockJumpOf(fault);
        this.tracker?.noteFault();
        if (isMaintenance(fault)) return this.maintain(fault);
        if (fault.kind === 'members/leave' || fault.kind === 'members/join') {
          await world.inject(fault);
          return control.ask((remote, done) => remote.changeMembers(JSON.stringify(fault), done));
        }
        if (fault.kind === 'process/start' && options.changesMembers) {
          const hasLeft = await control.ask((remote, done) => remote.hasLeft(fault.node, done));
          if (hasLeft) return HAS_LEFT;
        }
        // Notify the supervisor, so that it does not restart a server that exited by itself shortly before the fault.
        if (fault.kind === 'process/kill' || fault.kind === 'disk/lose-unsynced')
          control.send((remote) => remote.killed(fault.node));
        const { nodes, faultyClients } = options;
        return world.inject(faultyClients ? extendToNeighbour(fault, nodes[0]!, CLIENTS) : fault);
      },
      healAll: async () => {
        this.endLeaderPolls();
        healAll(sim, { starts: false });
        diskFaults.healAll();
        await control.ask((remote, done) => remote.recover(done));
      },
      start: () => this.start(),
      stop: async () => {
        const { counts } = await world.stop();
        try {
          this.copyLogs();
        } finally {
          for (const machine of this.machines.values()) machine.close();
          this.clientMachine?.close();
        }
        return {
          counts: { ...counts, exits: this.exits },
          files: inputsOf(sim).hashes(),
          variables: this.environment?.used(),
        };
      },
      run: (body) => world.run(() => Promise.race([this.untilExitsAreReported(body), control.failure])),
    };
  }

  private copyLogs(): void {
    const { deployment, folder } = this.options;
    if (folder === null) return;
    for (const location of this.locations)
      keepLogs(deployment, location, join(folder, 'logs', location.id), (from, to) =>
        this.machines.get(location.id)!.copyOut(pathsOf(this.sim).seen(from), to),
      );
  }

  private health(): ServerHealth {
    const { startsWithin, recover, caughtUp } = this.options.deployment;
    const machine = (node: NodeId) => this.machines.get(node)!;
    const isStopping = (node: NodeId) => machine(node).isStopping;
    return {
      startsWithin,
      needsRecovery: recover !== undefined,
      isUp: (node) => machine(node).alive && !machine(node).paused && !isStopping(node),
      // The events of simulated Node.js programs are much cheaper than those of traced programs.
      work: () => this.sim.events / (this.options.machine === undefined ? 4 : 1),
      isFrozen: (node) => !isStopping(node) && (machine(node).isFrozen?.() ?? false),
      probe: (node) => this.control.ask((remote, done) => remote.probe(node, done)) as Promise<string | null>,
      sample: (node, least) => machine(node).sample?.(least),
      watchChanges: (keepsWaiting) => {
        this.keepsWaiting = keepsWaiting;
      },
      restart: async (node) => {
        this.tracker?.noteFault();
        await this.control.ask((remote, done) => remote.restart(node, done));
      },
      isStopping,
      openedFiles: (node) => [...(inputsOf(this.sim).openedBy.get(node) ?? [])],
      ...(caughtUp && {
        laggards: () => this.control.ask((remote, done) => remote.laggards(done)) as Promise<Laggard[]>,
      }),
      runDeferred: async () => (await this.control.ask((remote, done) => remote.runDeferred(done))) === true,
      retestShutdowns: async () =>
        (await this.control.ask((remote, done) => remote.retestShutdowns(done))) === true,
    };
  }

  /** Runs `body`, and then waits until the crashes of its last moments have been reported. */
  private async untilExitsAreReported<T>(body: () => Promise<T>): Promise<T> {
    const result = await body();
    for (const machine of this.machines.values()) machine.flush?.();
    // The control process handles calls in order.
    if (this.lastExitAt === this.sim.now) await this.control.ask((_, done) => done(null, 'null'));
    return result;
  }

  private async maintain(fault: MaintenanceFault & Aim): Promise<unknown> {
    const { sim, control } = this;
    if (sim.isSpared) return LEFT_OUT;
    if (fault.site !== undefined) await performAtSite(sim, fault, fault.site, () => {});
    else if (fault.on !== undefined && fault.on !== 'caught-up')
      await performAimed(sim, fault, fault.on, () => {});
    const outcome = await control.ask((remote, done) => remote.maintain(JSON.stringify(fault), done));
    sim.tracer?.injected(fault, outcome);
    return outcome;
  }

  private hostsAtHalt(): HostsOfRun {
    const { machines } = this;
    const { sim } = this;
    return {
      names: [...machines.keys()],
      evaluate(name, expression, done) {
        const host = sim.machines.get(name);
        if (host instanceof Host) return evaluateOn(host, expression, done);
        return `${name} runs no simulated Node program`;
      },
      hasPrograms: () => true,
      whyDown: (host) => (machines.get(host)!.alive ? null : 'its server does not run'),
      execute(host, { command, onOutput, onEnd }) {
        try {
          machines.get(host)!.perform(command, {}, ({ code, stdout, stderr }) => {
            onOutput('stdout', stdout);
            onOutput('stderr', stderr);
            onEnd({ exitCode: code, error: null });
          });
        } catch (error) {
          if (!(error instanceof StartError)) throw error;
          onEnd({ exitCode: null, error: error.message });
        }
      },
    };
  }

  private async start(): Promise<void> {
    await this.control.start(this.controlHost, dirname(this.options.module));
    // While it loads, the module repeats what it has already done in Momus's own process.
    if (this.options.isOfUser) this.control.rejectWrites(this.controlHost.files);
    await this.control
      .ask((remote, done) => remote.bootstrap(done))
      .catch((error: Error) => {
        const unsupported = unsupportedStartIn(error.message);
        if (unsupported === undefined) throw new StartError(error.message, { cause: error });
        this.sim.observer(unsupported);
        throw new UnsupportedStartError(error.message, { cause: error });
      });
    if (this.options.syncsAtStart)
      for (const { id } of this.locations) this.sim.machines.get(id)!.disk.syncAll?.();
    if (this.options.tracksElections && this.options.deployment.leads !== undefined)
      this.tracker = new LeaderTracker({
        clock: this.sim,
        nodes: this.locations
          .filter(({ role }) => role === undefined || this.options.deployment.roles![role]!.leader)
          .map(({ id }) => id),
        leads: (node) => this.control.ask((remote, done) => remote.leads(node, done)) as Promise<boolean>,
        onChange: (leaders) => this.setLeaders(leaders),
      });
  }

  private get task(): ControlTask {
    const { module, system, workload, bugs, parameters, random } = this.options;
    const { changesMembers = false } = this.options;
    const seed = String(random.fork('clients').uint32());
    const paths = pathsOf(this.sim);
    return {
      results: this.options.results,
      module: paths.seen(module),
      system,
      workload,
      bugs,
      parameters: paths.seenIn(parameters),
      versions: this.options.versions?.map((version) => ({ ...paths.seenIn(version), name: version.name })),
      watchesLeaders: !this.options.tracksElections,
      // Built-in servers keep the delay, because their published seeds and results depend on it.
      pollsAtOnce: this.options.isOfUser === true,
      changesMembers,
      isTraced: this.options.machine !== undefined,
      startsClients: this.options.startsClients === true,
      seed,
      nodes: this.locations,
    };
  }

  private nodeListener(): NodeListener {
    const { sim, control } = this;
    const isTraced = this.options.machine !== undefined;
    const levelOf = (stream: string, text: string) =>
      isTraced ? logLevelOf(text) : stream === 'stderr' ? 'error' : 'log';
    return {
      onStart: (node) => {
        this.tracedRoles.delete(node);
        sim.tracer?.record({ what: 'started', node });
      },
      onOutput: (node, stream, text, server, exact = text) => {
        if (server !== undefined) this.serverListener?.onOutput(node, `${server} ${stream}`, exact);
        sim.observer({ f: PROGRAM_OUTPUT, node, value: text });
        sim.tracer?.record({ what: 'console', node, level: levelOf(stream, text), text, isWrite: true });
      },
      onExit: (node, ended) => {
        if (!ended.wasAsked) this.exits++;
        this.lastExitAt = sim.now;
        control.send((remote) => remote.exited(node, JSON.stringify(ended)));
      },
      onChildCrash: (node, crash) => {
        this.lastExitAt = sim.now;
        control.send((remote) => remote.childCrashed(node, JSON.stringify(crash)));
      },
      onKilled: (node) => sim.tracer?.record({ what: 'killed', node }),
    };
  }

  private setLeaders(leaders: readonly NodeId[]): void {
    this.leaders = leaders;
    for (const node of this.machines.keys()) this.traceRole(node, leaders.includes(node));
  }

  /** Adds a node's role to the trace, if the role has changed since the last poll or the node has restarted. */
  private traceRole(node: NodeId, leads: boolean): void {
    if (this.tracedRoles.get(node) === leads) return;
    this.tracedRoles.set(node, leads);
    this.serverListener?.onRole(node, leads);
    if (this.pollsLeaders) this.sim.tracer?.record({ what: 'state', node, changed: { leads } });
  }

  /** Polling ends with the faults, so the trace must not claim that the last known leaders still lead. */
  private endLeaderPolls(): void {
    this.tracker?.stop();
    for (const node of this.pollsLeaders ? this.tracedRoles.keys() : [])
      this.sim.tracer?.record({ what: 'state', node, changed: { leads: 'unknown' } });
    this.pollsLeaders = false;
  }

  private controlListener(): HostListener {
    const { sim, control } = this;
    return {
      onLine: (_, __, line) => sim.observer(lineObservation(CLIENTS, line)),
      onStart: () => control.equip(this.simulationCalls(), this.environment),
      onLoaded() {},
      onListening() {},
      onOutput: (_, __, stream, text) =>
        sim.tracer?.record({
          what: 'console',
          node: undefined,
          level: stream === 'stderr' ? 'error' : 'log',
          text,
          isWrite: true,
        }),
      onEnd: (_, __, end) => control.onEnd(end),
      onKilled() {},
    };
  }

  private openClientMachine(): ClientMachine {
    const { sim } = this;
    const { clientMachine, folder, module } = this.options;
    if (clientMachine === undefined)
      throw new ClientProgramError('cannot run in the sim world; use --world virtual');
    return (this.clientMachine ??= outside(() =>
      clientMachine({
        sim,
        network: this.controlHost.network,
        random: sim.random.fork('client programs'),
        date: DEFAULT_START_DATE,
        logs: folder === null ? null : join(folder, 'logs', CLIENTS),
        directory: dirname(module),
      }),
    ));
  }

  /** Returns the functions of the simulation that the control process calls. */
  private simulationCalls(): Omit<SimulationCalls, 'ready'> {
    const { sim, control, diskFaults } = this;
    const machine = (node: NodeId) => this.machines.get(node)!;
    return {
      task: JSON.stringify(this.task),
      borrowSocket: (handle, listener) =>
        new BorrowedSocket(sim, handle as StreamHandle, (response) => control.send(() => listener(response))),
      write: (node, path, content) => machine(node).write(join(HOME, path), content),
      sync: (node) => sim.machines.get(node)!.disk.syncAll?.(),
      start: (node, processes) => {
        this.serverListener?.onStart(node);
        diskFaults.start(node);
        machine(node).start(JSON.parse(processes));
      },
      powerOn: (node) => machine(node).powerOn(),
      kill: (node) => machine(node).kill(),
      terminate: (node, signal) => machine(node).terminate(STOP_SIGNALS[signal]),
      isStopping: (node) => machine(node).isStopping,
      isAlive: (node) => machine(node).alive,
      isPaused: (node) => machine(node).paused,
      isGone: (node) => machine(node).gone,
      run: (node, command, commandOptions, done) =>
        machine(node).perform(JSON.parse(command), JSON.parse(commandOptions), (ended) =>
          control.send(() => done(JSON.stringify(ended))),
        ),
      launchClient: (program, onOutput, onExit) =>
        this.openClientMachine().launch(JSON.parse(program), {
          onOutput: (stream, text) => control.send(() => onOutput(stream, text)),
          onExit: (code) => control.send(() => onExit(code)),
        }),
      printed: (node, process) => machine(node).printed(process),
      refused: (node) => [...(machine(node).refused ?? [])].join(', '),
      diskExposure: (node) => JSON.stringify(diskFaults.of(node, machine(node).failedCalls)),
      changeLink: (node, change) => void sim.at(sim.now, () => effectOf(sim, linkFault(node, change))),
      clockJumps: () => this.clockJumps,
      stacks: (node) => JSON.stringify(machine(node).sample?.()().lines ?? []),
      keepsWaiting: (change) => this.keepsWaiting?.(JSON.parse(change)),
      leads: (nodes) => this.setLeaders(JSON.parse(nodes)),
      report: (observation) =>
        sim.wakeAt(sim.now, () => sim.observer(JSON.parse(this.portable(observation)))),
    };
  }
}

/** Lists the scripts that the nodes' commands run. Their projects are mounted on every machine. */
function programsOf(
  deployment: ProcessDeployment,
  locations: readonly NodeLocation[],
  version?: Version,
): string[] {
  return locations.flatMap((location) =>
    callHook('processes', () => deployment.processes(location, locations, { bootstrap: true }))
      .map((process) => launchedIn(version, process))
      .flatMap(({ command, folder = location.home }) => {
        const script = nodeScript(command);
        if (script && version?.paths.some(([, actual]) => actual === script.file)) return script.file;
        // Skip scripts in the node's home directory, which is not on the real disk.
        return script === null || folder === HOME ? [] : resolve(folder, script.file);
      }),
  );
}
