import { basename, dirname, join } from 'node:path';
import { execa } from 'execa';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { DiskFaultLog } from '../../core/ledger/disk-fault-log.ts';
import { Deadline, stretched } from '../../core/watchdog/deadline.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { MemberOperator, NodeSite, ProcessDeployment } from '../../core/world/process-deployment.ts';
import type { Observation } from '../../core/world/world.ts';
import { CommandProcesses } from '../servers/command-processes.ts';
import { watchLag } from '../servers/lag.ts';
import { watchLeaders } from '../servers/leaders.ts';
import { Operator } from '../servers/operator.ts';
import { ServerCluster, type ServerNode } from '../servers/server-cluster.ts';
import { Supervisor } from '../servers/supervisor.ts';
import { endServersLater, machineProcesses } from './machine-processes.ts';
import { makeSite } from './machine-site.ts';
import { lineOf } from './reach/shell.ts';
import { isLostConnection } from './reach/ssh.ts';
import type { RemoteHosts } from './remote-hosts.ts';

/** Folder on each host below which a run keeps its data, deleted with it. */
const DATA = '/var/lib/momus';

/** Time within which a log must have come, ms. */
const LOG_WITHIN = 60_000;

/** Servers that a run has started on hosts that somebody else runs. */
export class ServersRun {
  readonly cluster: ServerCluster<CommandProcesses>;
  readonly hosts: RemoteHosts;
  readonly diskTrouble = new DiskFaultLog();
  /** Changes who is a member; absent where members are fixed. */
  readonly operator: MemberOperator | undefined;
  leaders: () => readonly NodeId[] = () => [];
  private readonly deployment: ProcessDeployment;
  private readonly logs: string;
  private readonly supervisor: Supervisor;
  private readonly listeners: ((observation: Observation) => void)[] = [];
  private readonly endings: (() => void)[] = [];
  private began = process.hrtime.bigint();

  /** `paths`: the nodes, each with the PATH of its servers. `folder`: where this machine keeps what the servers print. */
  constructor(
    hosts: RemoteHosts,
    deployment: ProcessDeployment,
    paths: ReadonlyMap<NodeId, string>,
    folder: string,
  ) {
    this.hosts = hosts;
    this.deployment = deployment;
    this.logs = join(folder, 'logs');
    const servers = [...paths].map(([id, path], i): ServerNode<CommandProcesses> => {
      const host = hosts.host(id);
      const data = join(DATA, hosts.run.name, id);
      const site: NodeSite = {
        ...{ id, number: i + 1, address: host.traits.address },
        ...{ data: join(data, 'data'), home: join(data, 'home') },
      };
      const processes = new CommandProcesses({
        ...{ node: id, logs: join(this.logs, id) },
        commands: machineProcesses(host, site, { user: deployment.user, path }),
        onExit: (exit) => this.supervisor.exited(server, exit),
      });
      const server: ServerNode<CommandProcesses> = { site, processes, exit: null, gone: false };
      return server;
    });
    this.cluster = new ServerCluster(
      servers,
      deployment,
      ({ site }) => this.diskTrouble.start(site.id),
      (time) => new Deadline(time),
    );
    const report = (observation: Observation) => this.report(observation);
    const { members: changes } = deployment;
    this.operator =
      deployment.operator ?? (changes && new Operator({ cluster: this.cluster, changes, report }));
    this.supervisor = new Supervisor({
      ...{ cluster: this.cluster, deployment, report },
      explains: (node) => this.diskTrouble.of(node) ?? this.disconnection(node),
    });
  }

  /** Time since the run began. */
  now(): Nanos {
    return Number(process.hrtime.bigint() - this.began);
  }

  observe(listener: (observation: Observation) => void): void {
    this.listeners.push(listener);
  }

  report(observation: Observation): void {
    for (const listener of this.listeners) listener(observation);
  }

  /** Makes folders and files on all hosts, and brings the cluster to its first readiness; then time begins. */
  async start(): Promise<void> {
    const { cluster, hosts, deployment } = this;
    await Promise.all(
      cluster.nodes.map(async (site) => {
        const { session } = hosts.host(site.id);
        await session.run(endServersLater(hosts.run.name, join(DATA, hosts.run.name, site.id)));
        await session.run(makeSite(site, deployment, deployment.files?.(site, cluster.nodes)));
      }),
    );
    if (hosts.run.isDry) {
      for (const { id } of cluster.nodes) await cluster.start(id, { bootstrap: true });
      return;
    }
    await this.refuseOthers();
    await cluster.bootstrap();
    this.began = process.hrtime.bigint();
    for (const note of deployment.notes?.() ?? []) this.report({ f: 'note', value: note });
    const leaders = watchLeaders(cluster);
    this.leaders = leaders.now;
    this.endings.push(
      leaders.end,
      watchLag(
        () => this.now(),
        (stall) => this.report({ f: 'controller/lag', value: stall }),
      ),
    );
  }

  /** Why the last end of a server was none, where only the connection that holds it has broken: it is then killed and started again. */
  private disconnection(node: NodeId): string | undefined {
    const { exit, processes } = this.cluster.node(node);
    const last = exit === null ? undefined : processes.lastLines(exit.process).at(-1);
    return isLostConnection(exit?.code, last) ? 'the ssh connection that held it broke' : undefined;
  }

  /** A server that runs already may hold data that somebody needs, and would get the writes of the test in the place of the one that can't have its port. */
  private async refuseOthers(): Promise<void> {
    const mistakes = (await this.cluster.serving()).map(
      (id) =>
        `${id}: a server answers at ${this.hosts.host(id).remote.url} before Momus has started one, and the test would write to it; stop it first (or \`ready\` asks no server)`,
    );
    if (mistakes.length > 0) throw new UsageError(mistakes);
  }

  /** Ends the servers, fetches their logs and undoes everything on all hosts. */
  async stop(): Promise<Readonly<Record<string, number>>> {
    const nanos = this.now();
    this.cluster.end();
    this.supervisor.end();
    for (const end of this.endings.splice(0)) end();
    await Promise.allSettled(this.cluster.all().map(({ processes }) => processes.kill()));
    await Promise.all(this.cluster.nodes.map((site) => this.fetchLogs(site)));
    await this.hosts.close();
    return { exits: this.supervisor.exits, nanos };
  }

  /** Copies the files and folders that a server has written its logs to. One that never came so far has none. */
  private async fetchLogs(site: NodeSite): Promise<void> {
    const { remote, session } = this.hosts.host(site.id);
    for (const log of session.isDry ? [] : (this.deployment.logs?.(site) ?? [])) {
      const [program, ...args] = remote.shell(
        lineOf(['tar', '-C', dirname(log), '-cf', '-', `./${basename(log)}`]),
      );
      const unpack = ['-C', join(this.logs, site.id), '--no-same-owner', '-xf', '-'];
      await execa(program, args, { stdin: 'ignore', buffer: false, timeout: stretched(LOG_WITHIN) })
        .pipe('tar', unpack)
        .catch(() => {});
    }
  }
}
