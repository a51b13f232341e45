import { cpSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { FaultKind, NodeId } from '../../core/faults/fault.ts';
import type { LiePolicy } from '../../core/faults/lie.ts';
import { HONEST_PROGRAMS } from '../../core/faults/worlds.ts';
import { DiskFaultLog } from '../../core/ledger/disk-fault-log.ts';
import { Deadline } from '../../core/watchdog/deadline.ts';
import { MINUTE, type Nanos, SECOND } from '../../core/world/nanos.ts';
import type { MemberOperator, ProcessDeployment } from '../../core/world/process-deployment.ts';
import type { RandomStream } from '../../core/world/random.ts';
import type { Observation } from '../../core/world/world.ts';
import { every } from '../servers/every.ts';
import { watchLag } from '../servers/lag.ts';
import { watchLeaders } from '../servers/leaders.ts';
import { Operator } from '../servers/operator.ts';
import { ServerCluster, type ServerNode } from '../servers/server-cluster.ts';
import { Supervisor } from '../servers/supervisor.ts';
import { NodeClock } from './clock/clock.ts';
import { proveSkew } from './clock/probe.ts';
import type { NodeDisk } from './disk/disk.ts';
import { folderOf, type Lease, marksOf, namespaceOf } from './lease.ts';
import { loadLibc } from './libc.ts';
import { type Devices, makeNamespaces } from './network/namespaces.ts';
import { Switch } from './network/switch.ts';
import { groupOf } from './process/node-group.ts';
import { NodeProcesses } from './process/node-processes.ts';
import { commandsWith } from './programs/required.ts';
import { writeClock } from './record/clock-file.ts';
import { makeSite, mountDisk, siteOf } from './site.ts';
import { undo } from './undo.ts';
import { sampleNodes } from './watches.ts';
import { within } from './within.ts';

export interface LinuxOptions {
  /** The name of the system, for messages. */
  readonly system: string;
  readonly deployment: ProcessDeployment;
  readonly nodes: readonly NodeId[];
  readonly random: RandomStream;
  /** Every kind of fault that the run may want: what it won't want is not set up. */
  readonly faults: ReadonlySet<FaultKind>;
  /** Whether network faults hit clients as if they stood beside the first node. */
  readonly faultyClients: boolean;
  /** Whether data lie on the machine's own disk, which no fault hits. */
  readonly plainDisks: boolean;
  /** Whether packets are kept. */
  readonly capture: boolean;
  /** Folder for logs, samples and captured packets; null: none of it is kept. */
  readonly folder: string | null;
  /** When an operation is given up by the controller, ns. */
  readonly timeout: Nanos;
  /** Ends the run before its time. */
  readonly signal?: AbortSignal | undefined;
}

/** How often the offsets of clocks are recorded, ms. */
const OFFSETS_EVERY = 5_000;

/** How long a server may take to report its time, ms. */
const ANSWERS_WITHIN = 30_000;

/** How far a clock is moved to see whether its server sees it. */
const PROOF: Nanos = 10 * MINUTE;

/** Everything that one run has on the machine. */
export class LinuxRun {
  readonly cluster: ServerCluster<NodeProcesses>;
  readonly clocks = new Map<NodeId, NodeClock>();
  readonly disks = new Map<NodeId, NodeDisk>();
  readonly diskTrouble = new DiskFaultLog();
  readonly options: LinuxOptions;
  /** Changes who is a member; absent where members are fixed. */
  readonly operator: MemberOperator | undefined;
  leaders: () => readonly NodeId[] = () => [];
  private readonly lease: Lease;
  private readonly folder: string;
  private readonly supervisor: Supervisor;
  private readonly listeners: ((observation: Observation) => void)[] = [];
  private readonly endings: (() => void)[] = [];
  private readonly liars = new Set<NodeId>();
  private setup: Promise<void> | null = null;
  private devices: Devices | null = null;
  private switch: Switch | null = null;
  private began: bigint = process.hrtime.bigint();
  private ending = false;
  private fail: (error: Error) => void = () => {};
  /** Rejects when a part of the world itself fails; never resolves. */
  readonly failure = new Promise<never>((_, reject) => {
    this.fail = reject;
  });

  constructor(lease: Lease, options: LinuxOptions) {
    this.lease = lease;
    this.options = options;
    this.folder = resolve(options.folder ?? join(folderOf(lease), 'run'));
    // Callers that await it see it.
    this.failure.catch(() => {});
    const { deployment } = options;
    const findCommand = commandsWith(deployment.requires);
    const servers = options.nodes.map((id, i): ServerNode<NodeProcesses> => {
      const site = siteOf(lease, id, i + 1);
      const processes = new NodeProcesses({
        site,
        group: groupOf(lease, id, site.number),
        namespace: namespaceOf(lease, site.number),
        findCommand,
        user: deployment.user,
        environment: marksOf(lease),
        logs: join(this.folder, 'logs', site.id),
        onExit: (exit) => this.supervisor.exited(server, exit),
      });
      const server: ServerNode<NodeProcesses> = { site, processes, exit: null, gone: false };
      return server;
    });
    const onStart = ({ site }: ServerNode<NodeProcesses>) => {
      this.diskTrouble.start(site.id);
      this.clocks.get(site.id)?.apply();
    };
    this.cluster = new ServerCluster(servers, deployment, onStart, (time) => new Deadline(time));
    const { members: changes } = deployment;
    const report = (observation: Observation) => this.report(observation);
    this.operator =
      deployment.operator ?? (changes && new Operator({ cluster: this.cluster, changes, report }));
    this.supervisor = new Supervisor({
      cluster: this.cluster,
      deployment,
      explains: (node) => this.diskTrouble.of(node),
      report,
    });
  }

  get network(): Switch {
    if (this.switch === null) throw new Error('the run has not started');
    return this.switch;
  }

  clock(node: NodeId): NodeClock {
    const clock = this.clocks.get(node);
    if (clock === undefined) throw new Error(`the clock of ${node} can't be skewed in this run`);
    return clock;
  }

  disk(node: NodeId): NodeDisk {
    const disk = this.disks.get(node);
    if (disk === undefined) throw new Error(`the disk of ${node} takes no faults in this run`);
    return disk;
  }

  /** Time since the run began, ns. */
  now(): Nanos {
    return Number(process.hrtime.bigint() - this.began);
  }

  /** Makes a node lie to its peers, or stop it. */
  async lie(node: NodeId, policy: LiePolicy | null): Promise<void> {
    const { lie } = this.options.deployment;
    if (lie === undefined) throw new Error(HONEST_PROGRAMS);
    if (policy === null) this.liars.delete(node);
    else this.liars.add(node);
    await lie(this.cluster.node(node).site, policy);
  }

  async stopLies(): Promise<void> {
    for (const node of [...this.liars]) await this.lie(node, null);
  }

  observe(listener: (observation: Observation) => void): void {
    this.listeners.push(listener);
  }

  report(observation: Observation): void {
    for (const listener of this.listeners) listener(observation);
  }

  /** Sets everything up and brings the cluster to its first readiness; then time begins. */
  async start(): Promise<void> {
    this.setup = this.setUp();
    await this.setup;
    this.options.deployment.onTrace?.((node, event) => this.report({ f: 'node/trace', node, value: event }));
    await this.cluster.bootstrap();
    if (this.options.deployment.keepsSetUp) for (const disk of this.disks.values()) await disk.sync();
    if (this.ending) throw new Error('the run has ended');
    this.began = process.hrtime.bigint();
    writeClock(this.folder);
    for (const note of this.options.deployment.notes?.() ?? []) this.report({ f: 'note', value: note });
    if (this.mayInject('clock/')) await this.openClocks();
    const leaders = watchLeaders(this.cluster);
    this.leaders = leaders.now;
    this.endings.push(
      leaders.end,
      sampleNodes(this.cluster, leaders.now, () => this.now(), join(this.folder, 'samples.jsonl')),
      watchLag(
        () => this.now(),
        (stall) => this.report({ f: 'controller/lag', value: stall }),
      ),
    );
  }

  /** Makes disks, folders, namespaces and the switch. */
  private async setUp(): Promise<void> {
    const { nodes, deployment } = this.options;
    if (this.mayInject('disk/')) await this.mountDisks();
    for (const site of this.cluster.nodes) makeSite(site, this.cluster.nodes, deployment);
    // If the run is stopped meanwhile, that waits for this step, and there is no next.
    if (this.ending) throw new Error('the run has ended');
    this.devices = await makeNamespaces(this.lease, nodes.length, await loadLibc());
    this.switch = this.startSwitch(this.devices);
  }

  /** Ends everything and takes it away again. Repeatable, and after a start that failed too. */
  async stop(): Promise<Readonly<Record<string, number>>> {
    this.ending = true;
    this.cluster.end();
    this.supervisor.end();
    // A start that is given up half way makes no more once this is done.
    await this.setup?.catch(() => {});
    for (const end of this.endings.splice(0)) end();
    for (const clock of this.clocks.values()) clock.close();
    const killed = Promise.allSettled(this.cluster.all().map(({ processes }) => processes.kill()));
    // Processes that wait for a slow disk end only with it; their logs may lie on it.
    const disks = [...this.disks.values()];
    await Promise.allSettled(disks.map((disk) => disk.heal()));
    await killed;
    this.keepLogs();
    // What now still lives or is mounted is undone at the end, or reported.
    await Promise.allSettled(disks.map((disk) => disk.unmount()));
    await this.switch?.stop(this.options.capture ? join(this.folder, 'packets.pcap') : undefined);
    const counts = { ...this.switch?.counts, exits: this.supervisor.exits, nanos: this.now() };
    this.devices?.close();
    this.devices = null;
    undo(this.lease);
    return counts;
  }

  private startSwitch({ all }: Devices): Switch {
    const { nodes, random, faultyClients, capture } = this.options;
    const made = new Switch({
      lease: this.lease,
      nodes,
      devices: all,
      seed: random.fork('network').uint32(),
      faultyClients,
      capture,
      breaks: this.options.faults.has('network/reset'),
    });
    made.failure.catch(this.fail);
    return made;
  }

  /** Whether the run may want faults of this kind; what it won't want costs nothing. */
  private mayInject(kind: 'clock/' | 'disk/'): boolean {
    return [...this.options.faults].some((fault) => fault.startsWith(kind));
  }

  private async mountDisks(): Promise<void> {
    const { random } = this.options;
    const mounting = this.cluster.nodes.map(async ({ id }) => {
      this.disks.set(id, await mountDisk(this.lease, id, random.fork(`disk/${id}`)));
    });
    await Promise.all(mounting);
  }

  private async openClocks(): Promise<void> {
    const { wallClock } = this.options.deployment;
    for (const { site, processes } of this.cluster.all()) {
      const clock = await NodeClock.open({
        now: () => this.now(),
        processes: () => processes.pids(),
        frozen: () => processes.paused,
        onRefusal: (pid, why) => this.report({ f: 'clock/refused', node: site.id, value: { pid, why } }),
      });
      this.clocks.set(site.id, clock);
      if (wallClock === undefined) continue;
      const [skewed] = await proveSkew(
        clock,
        () =>
          within(
            ANSWERS_WITHIN,
            wallClock.ask(site, this.cluster),
            () => `${site.id} does not report its time`,
          ),
        wallClock.granularity,
        PROOF,
      );
      this.report({ f: 'clock/proof', node: site.id, value: skewed });
      if (!skewed.sees)
        throw new UsageError(
          `${site.id} does not see its skewed clock: moved by ${PROOF / SECOND} s it says it is ${skewed.seen / SECOND} s ahead; a program that asks the kernel itself can't be deceived, so leave clock faults out`,
        );
    }
    this.endings.push(
      every(OFFSETS_EVERY, () => {
        const offsets = [...this.clocks].map(([node, clock]) => [node, clock.reading().wall] as const);
        this.report({ f: 'clock/offsets', value: Object.fromEntries(offsets) });
      }),
    );
  }

  private keepLogs(): void {
    const { deployment } = this.options;
    for (const site of this.cluster.nodes) {
      for (const log of deployment.logs?.(site) ?? []) {
        try {
          cpSync(log, join(this.folder, 'logs', site.id, basename(log)), { recursive: true });
        } catch {
          // A server that never came so far has no log.
        }
      }
    }
  }
}
