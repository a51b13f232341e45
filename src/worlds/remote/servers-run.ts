import { basename, dirname, join } from 'node:path';
import { execa } from 'execa';
import type { Excuse } from '../../../histories/excuses.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { scaledByLoad } from '../../core/watchdog/deadline.ts';
import type { NodeLocation, ProcessDeployment } from '../../core/world/process-deployment.ts';
import type { Artifacts } from '../../core/world/world.ts';
import { ClusterRun } from '../servers/cluster-run.ts';
import { CommandProcesses } from '../servers/command-processes.ts';
import { noteIfMissing } from '../servers/kept-logs.ts';
import { prepareLocation } from './machine-location.ts';
import { endServersLater, machineProcesses } from './machine-processes.ts';
import { lineOf } from './reach/shell.ts';
import { isLostConnection } from './reach/ssh.ts';
import type { RemoteHosts } from './remote-hosts.ts';

/** The parent directory of each run's data on a host. The data is deleted after the run. */
const DATA_ROOT = '/var/lib/momus';

/** Timeout for fetching a log. */
const LOG_TIMEOUT_MS = 60_000;

/** A run whose servers Momus starts on existing hosts. */
export class ServersRun extends ClusterRun<CommandProcesses> {
  readonly hosts: RemoteHosts;
  private readonly deployment: ProcessDeployment;
  private readonly logs: string;

  /** `paths` maps each node to the PATH of its servers. `folder` is the local directory for their output. */
  constructor(
    hosts: RemoteHosts,
    deployment: ProcessDeployment,
    paths: ReadonlyMap<NodeId, string>,
    folder: string,
  ) {
    const logs = join(folder, 'logs');
    super({
      deployment,
      locations: [...paths.keys()].map((id, i) => {
        const root = join(DATA_ROOT, hosts.run.name, id);
        const { address } = hosts.host(id).traits;
        return { id, number: i + 1, address, data: join(root, 'data'), home: join(root, 'home') };
      }),
      processesOf: (location, onExit) => {
        const { id } = location;
        const commands = machineProcesses(hosts.host(id), location, {
          user: deployment.user,
          path: paths.get(id)!,
        });
        return new CommandProcesses({ node: id, logs: join(logs, id), commands, onExit });
      },
      explainExit: (node) => this.explainDisconnection(node),
    });
    this.hosts = hosts;
    this.deployment = deployment;
    this.logs = logs;
    hosts.lost.catch(this.fail);
  }

  /** Creates directories and files on all hosts, waits until the cluster is ready, and starts the run's clock. */
  async start(): Promise<void> {
    const { cluster, hosts, deployment } = this;
    await Promise.all(
      cluster.nodes.map(async (location) => {
        const { session } = hosts.host(location.id);
        await session.run(endServersLater(hosts.run.name, join(DATA_ROOT, hosts.run.name, location.id)));
        await session.run(prepareLocation(location, deployment, deployment.files?.(location, cluster.nodes)));
      }),
    );
    if (hosts.run.isDry) {
      for (const { id } of cluster.nodes) await cluster.start(id, { bootstrap: true });
      return;
    }
    await this.rejectRunningServers();
    await cluster.bootstrap();
    this.startClock();
    for (const note of deployment.notes?.() ?? []) this.report({ f: 'note', value: note });
    this.startMonitors();
  }

  /** The clients' connections are recognized by their address, so no node may share it. */
  protected override canDisconnectClients(node: NodeId): boolean {
    const { client } = this.hosts.host(node).traits;
    return client !== undefined && this.cluster.nodes.every(({ address }) => address !== client);
  }

  /** Explains a server's last exit if only its ssh connection broke. The server is then killed and restarted. */
  private explainDisconnection(node: NodeId): Excuse | undefined {
    const { exit, processes } = this.cluster.node(node);
    const last = exit === null ? undefined : processes.lastLines(exit.process).at(-1);
    return isLostConnection(exit?.code, last)
      ? { kind: 'disconnected', text: 'the ssh connection that held it broke' }
      : undefined;
  }

  /**
   * Rejects hosts on which a server is already running. Momus's own server could not bind its port, so the test would
   * write to the existing server, which may hold important data.
   */
  private async rejectRunningServers(): Promise<void> {
    const errors = (await this.cluster.serving()).map(
      (id) =>
        `${id}: a server already responds at ${this.hosts.host(id).remote.url} although Momus has not started one, and the test would write to it; stop it first, or check that \`ready\` queries the server`,
    );
    if (errors.length > 0) throw new UsageError(errors);
  }

  /** Kills the servers, fetches their logs and undoes all changes on the hosts. */
  protected async tearDown(): Promise<Artifacts> {
    await Promise.allSettled(this.cluster.all().map(({ processes }) => processes.kill()));
    await Promise.all(this.cluster.nodes.map((location) => this.fetchLogs(location)));
    await this.hosts.close();
    return { counts: {} };
  }

  /** Copies a server's log files and directories. */
  private async fetchLogs(location: NodeLocation): Promise<void> {
    const { remote, session } = this.hosts.host(location.id);
    for (const log of session.isDry ? [] : (this.deployment.logs?.(location) ?? [])) {
      const [program, ...args] = remote.shell(
        lineOf(['tar', '-C', dirname(log), '-cf', '-', `./${basename(log)}`]),
      );
      const unpack = ['-C', join(this.logs, location.id), '--no-same-owner', '-xf', '-'];
      await execa(program, args, { stdin: 'ignore', buffer: false, timeout: scaledByLoad(LOG_TIMEOUT_MS) })
        .pipe('tar', unpack)
        .catch(() => {});
      noteIfMissing(location, log, join(this.logs, location.id, basename(log)));
    }
  }
}
