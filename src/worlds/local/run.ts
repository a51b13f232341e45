import { cpSync, existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { FileSystemKind } from '../../core/faults/durability.ts';
import type { FaultKind, NodeId } from '../../core/faults/fault.ts';
import type { LiePolicy } from '../../core/faults/lie.ts';
import type { SingleProcessFault } from '../../core/faults/single-process.ts';
import { NO_BYZANTINE_REASON } from '../../core/faults/worlds.ts';
import { MINUTE, type Nanos, SECOND } from '../../core/world/nanos.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import { ANTITHESIS_LIBRARY, SDK_STUB } from '../../core/world/program-lines.ts';
import type { RandomStream } from '../../core/world/random.ts';
import type { Version } from '../../core/world/versions.ts';
import type { Artifacts } from '../../core/world/world.ts';
import { ClusterRun } from '../servers/cluster-run.ts';
import { every } from '../servers/every.ts';
import { keepLogs } from '../servers/kept-logs.ts';
import type { NodeClock } from './clock/clock.ts';
import { proveSkew } from './clock/probe.ts';
import type { NodeDisk } from './disk/disk.ts';
import { folderOf, type Lease, marksOf, namespaceOf } from './lease.ts';
import { loadLibc } from './libc.ts';
import { locationOf, prepareLocation } from './location.ts';
import { makeNamespaces } from './network/namespaces.ts';
import { groupOf } from './process/node-group.ts';
import { NodeProcesses } from './process/node-processes.ts';
import { serverCommandsWith } from './programs/server-commands.ts';
import { writeClock } from './record/clock-file.ts';
import { sampleNodes } from './sample-nodes.ts';
import { Testbed } from './testbed.ts';
import { within } from './within.ts';

export interface LinuxOptions {
  /** The name of the system, for messages. */
  readonly system: string;
  readonly deployment: ProcessDeployment;
  readonly nodes: readonly NodeId[];
  readonly random: RandomStream;
  /** The model of the fault-injecting disks; default: ext4. */
  readonly fileSystem?: FileSystemKind | undefined;
  /** The fault kinds that the run may inject. Support for other kinds is not set up. */
  readonly faults: ReadonlySet<FaultKind>;
  /** Whether clients share the network faults of the first node. */
  readonly faultyClients: boolean;
  /** Whether data is stored on the machine's own disk, without disk faults. */
  readonly plainDisks: boolean;
  /** The versions that the nodes may run, in a test with upgrades. */
  readonly versions?: readonly Version[] | undefined;
  /** Whether to capture packets. */
  readonly capture: boolean;
  /** Directory for logs, samples and captured packets, or null to discard them. */
  readonly folder: string | null;
  /** The controller's timeout for an operation, in ns. */
  readonly timeout: Nanos;
  /** Aborts the run. */
  readonly signal?: AbortSignal | undefined;
}

/** Interval for recording clock offsets. */
const OFFSETS_INTERVAL_MS = 5_000;

/** Time allowed for a server to report its clock. */
const CLOCK_TIMEOUT_MS = 30_000;

/** The clock step used to verify that a server sees skew. */
const PROBE_STEP: Nanos = 10 * MINUTE;

/** A cluster of real servers on this machine. */
export class LinuxRun extends ClusterRun<NodeProcesses> {
  readonly testbed: Testbed;
  private readonly options: LinuxOptions;
  private readonly folder: string;
  private readonly byzantineNodes = new Set<NodeId>();
  private setup: Promise<void> | null = null;

  constructor(lease: Lease, options: LinuxOptions) {
    const { deployment, nodes, random } = options;
    const folder = resolve(options.folder ?? join(folderOf(lease), 'run'));
    const findCommand = serverCommandsWith(deployment.requires);
    super({
      deployment,
      versions: options.versions,
      locations: nodes.map((id, i) => locationOf(lease, id, i + 1)),
      processesOf: (location, onExit) =>
        new NodeProcesses({
          location,
          group: groupOf(lease, location.id, location.number),
          namespace: namespaceOf(lease, location.number),
          findCommand,
          user: deployment.user,
          environment: marksOf(lease),
          logs: join(folder, 'logs', location.id),
          onExit,
        }),
      onStart: ({ id }) => this.testbed.clocks.get(id)?.apply(),
    });
    this.options = options;
    this.folder = folder;
    this.testbed = new Testbed(lease, {
      random,
      fileSystem: options.fileSystem,
      now: () => this.now(),
      observe: (observation) => this.report(observation),
      fail: this.fail,
    });
  }

  clock(node: NodeId): NodeClock {
    const clock = this.testbed.clocks.get(node);
    if (clock === undefined) throw new Error(`the clock of ${node} can't be skewed in this run`);
    return clock;
  }

  disk(node: NodeId): NodeDisk {
    const disk = this.testbed.disks.get(node);
    if (disk === undefined) throw new Error(`the disk of ${node} takes no faults in this run`);
    return disk;
  }

  /** Makes a node lie to its peers, or makes it honest again if `policy` is null. */
  async lie(node: NodeId, policy: LiePolicy | null): Promise<void> {
    const { lie } = this.options.deployment;
    if (lie === undefined) throw new Error(NO_BYZANTINE_REASON);
    if (policy === null) this.byzantineNodes.delete(node);
    else this.byzantineNodes.add(node);
    await lie(this.cluster.node(node).location, policy);
  }

  async stopLies(): Promise<void> {
    for (const node of [...this.byzantineNodes]) await this.lie(node, null);
  }

  strikeProcess(fault: SingleProcessFault): Promise<string> {
    const { processes } = this.cluster.node(fault.node);
    processes.hasSlowDisk = () => this.testbed.disks.get(fault.node)?.isSlow ?? false;
    return processes.strike(fault);
  }

  restoreAll(): Promise<unknown> {
    return Promise.all(this.cluster.all().map(({ processes }) => processes.restore()));
  }

  async start(): Promise<void> {
    const { cluster, folder } = this;
    const { deployment } = this.options;
    this.setup = this.setUp();
    await this.setup;
    deployment.onTrace?.((node, event) => this.report({ f: 'node/trace', node, value: event }));
    await cluster.bootstrap();
    for (const disk of this.testbed.disks.values())
      await disk.endSetup({ isDurable: deployment.keepsSetUp === true });
    if (cluster.hasEnded) throw new Error('the run has ended');
    this.startClock();
    writeClock(folder);
    for (const note of deployment.notes?.() ?? []) this.report({ f: 'note', value: note });
    if (existsSync(ANTITHESIS_LIBRARY) && deployment.lie === undefined)
      this.report({ f: SDK_STUB, value: ANTITHESIS_LIBRARY });
    if (this.mayInject('clock/')) await this.openClocks();
    this.startMonitors();
    this.monitors.push(sampleNodes(cluster, this.leaders, () => this.now(), join(folder, 'samples.jsonl')));
  }

  /** Creates disks, directories, namespaces and the switch. */
  private async setUp(): Promise<void> {
    const { cluster, testbed } = this;
    const { nodes, deployment, faultyClients, capture, faults } = this.options;
    if (this.mayInject('disk/')) await Promise.all(nodes.map((node) => testbed.mountDisk(node)));
    for (const location of cluster.nodes) prepareLocation(location, cluster.nodes, deployment);
    if (cluster.hasEnded) throw new Error('the run has ended');
    const devices = await makeNamespaces(testbed.lease, nodes.length, await loadLibc());
    // A graceful restart resets the connections of a server that waits for its clients.
    const breaks = faults.has('network/reset') || this.mayInject('maintenance/');
    testbed.connect(devices, { nodes, faultyClients, capture, breaks });
  }

  protected async tearDown(): Promise<Artifacts> {
    const { deployment, capture } = this.options;
    // Let an interrupted setup finish its current step, or the resources of that step would leak.
    await this.setup?.catch(() => {});
    await this.testbed.tearDown({
      kill: () => this.cluster.all().map(({ processes }) => processes.kill()),
      beforeUnmount: () => this.copyLogs(),
      pcap: capture ? join(this.folder, 'packets.pcap') : undefined,
    });
    return { counts: this.testbed.counts, images: deployment.images?.() };
  }

  /** Whether the run may inject faults of this kind. */
  private mayInject(kind: 'clock/' | 'disk/' | 'maintenance/'): boolean {
    return [...this.options.faults].some((fault) => fault.startsWith(kind));
  }

  private async openClocks(): Promise<void> {
    const { wallClock } = this.options.deployment;
    for (const { location, processes } of this.cluster.all()) {
      const clock = await this.testbed.openClock(
        location.id,
        () => processes.pids(),
        () => processes.paused,
      );
      if (wallClock === undefined) continue;
      const [skewed] = await proveSkew(
        clock,
        () =>
          within(
            CLOCK_TIMEOUT_MS,
            wallClock.ask(location, this.cluster),
            () => `${location.id} does not report its time`,
          ),
        wallClock.granularity,
        PROBE_STEP,
      );
      this.report({ f: 'clock/proof', node: location.id, value: skewed });
      if (!skewed.sees)
        throw new UsageError(
          `${location.id} does not see its skewed clock: after a step of ${PROBE_STEP / SECOND} s it reports being ${skewed.seen / SECOND} s ahead; clock faults cannot affect a program that bypasses the vDSO, so leave them out`,
        );
    }
    this.monitors.push(
      every(OFFSETS_INTERVAL_MS, () => {
        const offsets = [...this.testbed.clocks].map(
          ([node, clock]) => [node, clock.reading().wall] as const,
        );
        this.report({ f: 'clock/offsets', value: Object.fromEntries(offsets) });
      }),
    );
  }

  private copyLogs(): void {
    for (const location of this.cluster.nodes)
      keepLogs(this.options.deployment, location, join(this.folder, 'logs', location.id), (from, to) => {
        try {
          cpSync(from, to, { recursive: true });
        } catch {
          // The log is missing, or its disk has failed.
        }
      });
  }
}
