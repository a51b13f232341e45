import type { Excuse } from '../../../histories/excuses.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { DiskFaultLog } from '../../core/ledger/disk-fault-log.ts';
import { Deadline } from '../../core/watchdog/deadline.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { MemberOperator, NodeLocation, ProcessDeployment } from '../../core/world/process-deployment.ts';
import { randomOf } from '../../core/world/random.ts';
import type { StopRules } from '../../core/world/stop-rules.ts';
import { placementOf } from '../../core/world/topology.ts';
import type { Version } from '../../core/world/versions.ts';
import type { Artifacts, Observation, ServerHealth, ServerListener, World } from '../../core/world/world.ts';
import { replaceWithShell } from './data-commands.ts';
import { every } from './every.ts';
import { checkIntegrity } from './integrity.ts';
import { watchLag } from './lag.ts';
import { findLaggards } from './laggards.ts';
import { watchLeaders } from './leaders.ts';
import { Maintainer } from './maintainer.ts';
import { Operator, type OperatorOptions } from './operator.ts';
import { aborted, RealTimers } from './real-time.ts';
import { recoverCluster } from './recover-cluster.ts';
import { type ClusterDeployment, ServerCluster, type ServerNode } from './server-cluster.ts';
import type { ServerProcesses } from './server-processes.ts';
import { clockJumpOf, type LinkChange, linkFault } from './shutdown-world.ts';
import { Shutdowns } from './shutdowns.ts';
import { Supervisor } from './supervisor.ts';
import type { ExitListener } from './unexpected-exit.ts';

/** The interval at which the servers' logs are read, in ms. */
const LOG_POLL_MS = 50;

export interface ClusterRunOptions<Processes> {
  readonly deployment: ClusterDeployment &
    StopRules &
    Pick<
      ProcessDeployment,
      | 'members'
      | 'operator'
      | 'lastEnd'
      | 'mayEnd'
      | 'maintenance'
      | 'upgrade'
      | 'procedures'
      | 'caughtUp'
      | 'toleratesWipes'
      | 'integrity'
    >;
  readonly locations: readonly NodeLocation[];
  /** The versions that the nodes may run, in a test with upgrades. */
  readonly versions?: readonly Version[] | undefined;
  /** Creates the process group of a node. Called by the constructor, so it must not use the run yet. */
  processesOf(location: NodeLocation, onExit: ExitListener): Processes;
  /** Called after each start of a node's processes. */
  onStart?(location: NodeLocation): void;
  /** Returns why an exit of this node is expected, for reasons other than disk faults. */
  explainExit?(node: NodeId): Excuse | undefined;
}

/** The parts of a `World` that differ between the real-time worlds. */
type WorldParts = Pick<World, 'kind' | 'can' | 'canShape' | 'client' | 'inject' | 'healAll' | 'health'>;

/**
 * One run of a cluster in real time: its clock, supervisor, membership operator and observations. The local, remote
 * and stdio worlds extend it with their own setup and teardown.
 */
export abstract class ClusterRun<Processes extends ServerProcesses & { resume(): unknown }> {
  readonly cluster: ServerCluster<Processes>;
  readonly diskFaults = new DiskFaultLog(() => this.now());
  /** Undefined if membership is fixed. */
  readonly operator: MemberOperator | undefined;
  readonly maintainer: Maintainer;
  readonly health: ServerHealth;
  protected readonly timers = new RealTimers();
  /** Functions that cancel periodic tasks when the run stops. */
  protected readonly monitors: (() => void)[] = [];
  protected leaders: () => readonly NodeId[] = () => [];
  /** Aborts the run because the world itself has failed. */
  protected fail: (error: Error) => void = () => {};
  private readonly failure = new Promise<never>((_, reject) => {
    this.fail = reject;
  });
  private readonly supervisor: Supervisor;
  private readonly integrity: ProcessDeployment['integrity'];
  private readonly listeners: ((observation: Observation) => void)[] = [];
  private serverListener: ServerListener | undefined;
  private parts: WorldParts | undefined;
  private clockJumps: Nanos = 0;
  private startTime = process.hrtime.bigint();

  constructor({
    deployment,
    versions,
    locations,
    processesOf,
    onStart,
    explainExit,
  }: ClusterRunOptions<Processes>) {
    // The failure is reported by `World.run`.
    this.failure.catch(() => {});
    const servers = locations.map((host) => {
      const location = { ...host, ...placementOf(deployment.roles, host.id) };
      const processes = processesOf(location, (exit, wasAsked) =>
        wasAsked ? this.supervisor.stopped(location.id, exit) : this.supervisor.exited(server, exit),
      );
      const server: ServerNode<Processes> = { location, processes, exit: null, gone: false };
      return server;
    });
    const started = ({ location }: ServerNode) => {
      this.diskFaults.start(location.id);
      onStart?.(location);
    };
    const cluster = new ServerCluster(servers, deployment, started, (time) => new Deadline(time));
    const report = (observation: Observation) => this.report(observation);
    const { members: changes } = deployment;
    this.cluster = cluster;
    cluster.versions.install(versions);
    cluster.beforeStart = (node) => {
      this.pollServers();
      this.serverListener?.onStart(node);
    };
    const sync = (node: NodeId) =>
      cluster.run(node, ['sync', '-f', cluster.node(node).location.data]).catch(() => {});
    let watcher: OperatorOptions['keepsWaiting'];
    const keepsWaiting: typeof watcher = (change) => watcher?.(change);
    this.operator =
      deployment.operator ?? (changes && new Operator({ cluster, changes, report, sync, keepsWaiting }));
    this.integrity = deployment.integrity;
    this.health = {
      ...healthOf(cluster, deployment),
      watchChanges(listener) {
        watcher = listener;
      },
      ...(deployment.caughtUp && { laggards: () => findLaggards(deployment, cluster) }),
      retestShutdowns: () => this.maintainer.retestShutdowns(),
      runDeferred: () => this.maintainer.procedures.runDeferred(),
    };
    const shutdowns = new Shutdowns({
      cluster,
      deployment,
      report,
      world: {
        changeLink: (node, change) => this.changeLink(node, change),
        diskExposure: (node) => this.diskFaults.of(node),
        clockJumps: () => this.clockJumps,
        stacks: () => [],
      },
    });
    // Real-time runs are not deterministic, so a fixed seed is good enough for the maintainer.
    this.maintainer = new Maintainer({
      cluster,
      shutdowns,
      deployment,
      report,
      random: randomOf('maintenance'),
      keepsWaiting,
      replaceDirectory: replaceWithShell,
      sync: (node) => cluster.run(node, ['sync', '-f', cluster.node(node).location.data]),
    });
    this.supervisor = new Supervisor({
      cluster,
      deployment,
      report,
      circumstancesOf: (node) => ({ disk: this.diskFaults.of(node), others: [explainExit?.(node)] }),
    });
  }

  /** Sets up the hosts, waits until the cluster is ready, and calls `startClock`. */
  abstract start(): Promise<void>;

  /** Kills all processes and removes whatever `start` created, even if it failed halfway. */
  protected abstract tearDown(): Promise<Artifacts>;

  async stop(): Promise<Artifacts> {
    const nanos = this.now();
    this.pollServers();
    this.timers.close();
    this.cluster.end();
    this.supervisor.end();
    for (const cancel of this.monitors.splice(0)) cancel();
    const artifacts = await this.tearDown();
    return { ...artifacts, counts: { ...artifacts.counts, exits: this.supervisor.exits, nanos } };
  }

  /** Time since the cluster first became ready. */
  now(): Nanos {
    return Number(process.hrtime.bigint() - this.startTime);
  }

  report(observation: Observation): void {
    for (const listener of this.listeners) listener(observation);
  }

  async resumeAll(): Promise<void> {
    for (const { processes } of this.cluster.all()) await processes.resume();
  }

  /** Restarts all dead nodes. A node that does not become ready is reported, and does not fail the run. */
  restartAll(): Promise<void> {
    const { cluster, maintainer, operator } = this;
    return recoverCluster({
      cluster,
      maintainer,
      operator,
      report: (observation) => this.report(observation),
    });
  }

  /** Returns this run as the `World` that the controller sees. `signal` aborts the run. */
  asWorld(parts: WorldParts, signal: AbortSignal | undefined): World {
    const { integrity } = this;
    this.parts = parts;
    return {
      ...parts,
      inject: (fault, onStrike) => {
        this.clockJumps += clockJumpOf(fault);
        return parts.inject(fault, onStrike);
      },
      ...(integrity && { checkIntegrity: () => checkIntegrity(integrity, this.cluster) }),
      nodes: this.cluster.nodes.map(({ id }) => id),
      now: () => this.now(),
      after: (delay, wake) => this.timers.after(delay, wake),
      watchServers: (listener) => {
        this.serverListener = listener;
      },
      primaries: () => this.leaders(),
      start: () => this.start(),
      stop: () => this.stop(),
      observe: (listener) => void this.listeners.push(listener),
      run: (body) => Promise.race([body(), this.failure, aborted(signal)]),
    };
  }

  protected canDisconnectClients(_node: NodeId): boolean {
    return true;
  }

  private async changeLink(node: NodeId, change: LinkChange): Promise<unknown> {
    const fault = linkFault(node, change);
    if (this.cluster.hasEnded || this.parts?.can(fault.kind) !== true || !this.canDisconnectClients(node))
      throw new Error(`cannot ${change} the link between ${node} and its clients`);
    return this.parts.inject(fault);
  }

  /** Reports the servers' new output and their roles. */
  private pollServers(): void {
    const listener = this.serverListener;
    if (listener === undefined) return;
    for (const { location, processes } of this.cluster.all()) {
      processes.readOutput?.((process, text) => listener.onOutput(location.id, process, text));
      listener.onRole(location.id, this.leaders().includes(location.id));
    }
  }

  protected startClock(): void {
    this.startTime = process.hrtime.bigint();
  }

  /** Polls for leaders and reports stalls of the controller until the run stops. */
  protected startMonitors(): void {
    const leaders = watchLeaders(this.cluster);
    this.leaders = leaders.now;
    const reportLag = (stall: unknown) => this.report({ f: 'controller/lag', value: stall });
    this.monitors.push(
      leaders.end,
      every(LOG_POLL_MS, async () => this.pollServers()),
      watchLag(() => this.now(), reportLag),
    );
  }
}

/** Examines servers in real time, where neither their threads nor their work are visible. */
function healthOf<Processes extends ServerProcesses>(
  cluster: ServerCluster<Processes>,
  { startsWithin, recover }: ClusterDeployment,
): Omit<ServerHealth, 'watchChanges'> {
  return {
    startsWithin,
    needsRecovery: recover !== undefined,
    isUp: (node) =>
      cluster.running(node) && !cluster.node(node).processes.paused && !cluster.isStopping(node),
    isStopping: (node) => cluster.isStopping(node),
    isFrozen: () => false,
    work: () => 0,
    probe: async (node) => (await cluster.probe(node)) ?? null,
    sample: () => undefined,
    restart: (node) => cluster.restart(node),
  };
}
