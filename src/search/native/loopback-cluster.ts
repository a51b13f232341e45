import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { NodeId } from '../../core/faults/fault.ts';
import { removeTree } from '../../core/runtime/remove.ts';
import type { NodeLocation, ProcessDeployment } from '../../core/world/process-deployment.ts';
import type { Observation } from '../../core/world/world.ts';
import { readLogs } from '../../run/pool/returned-logs.ts';
import type { Logs } from '../../store/run-folder.ts';
import type { FindCommand } from '../../worlds/local/programs/required.ts';
import { CommandProcesses } from '../../worlds/servers/command-processes.ts';
import { ServerCluster, type ServerNode } from '../../worlds/servers/server-cluster.ts';
import { Supervisor } from '../../worlds/servers/supervisor.ts';
import { SCRATCH } from './isolate.ts';
import { copyDirectory, LoopbackCommands } from './node-commands.ts';

/** The number of clusters so far. Each has addresses of its own, so that no late connection reaches a later cluster. */
let clusters = 0;

export interface LoopbackOptions {
  readonly deployment: ProcessDeployment;
  readonly find: FindCommand;
  /** Receives the exits of servers. */
  report(observation: Observation): void;
}

/** Untraced servers, each with a loopback address and a directory in memory. */
export class LoopbackCluster extends ServerCluster<CommandProcesses> {
  private readonly options: LoopbackOptions;
  private readonly directory: string;
  private readonly supervisor: Supervisor;
  private copy: LoopbackCluster | undefined;

  constructor(ids: readonly NodeId[], options: LoopbackOptions) {
    const { deployment, find, report } = options;
    const number = ++clusters;
    const directory = join(SCRATCH, String(number));
    const servers = ids.map((id, i) => {
      const location: NodeLocation = {
        id,
        number: i + 1,
        address: `127.${1 + ((number >> 8) % 250)}.${number % 256}.${i + 1}`,
        data: join(directory, id, 'data'),
        home: join(directory, id, 'home'),
      };
      const logs = join(directory, 'logs', id);
      for (const path of [location.data, location.home, logs]) mkdirSync(path, { recursive: true });
      const processes = new CommandProcesses({
        node: id,
        commands: new LoopbackCommands(location, find),
        logs,
        onExit: (exit, wasAsked) =>
          wasAsked ? this.supervisor.stopped(id, exit) : this.supervisor.exited(server, exit),
      });
      const server: ServerNode<CommandProcesses> = { location, processes, exit: null, gone: false };
      return server;
    });
    super(servers, deployment, () => {});
    this.options = options;
    this.directory = directory;
    this.supervisor = new Supervisor({ cluster: this, deployment, report, circumstancesOf: () => ({}) });
  }

  override async bootstrap(): Promise<void> {
    this.writeFiles();
    await super.bootstrap();
  }

  /** Starts other servers on a copy of the data, as a kill would leave it. The original servers keep running. */
  async recoverCopy(): Promise<readonly NodeLocation[]> {
    await this.copy?.remove();
    if (this.hasEnded) throw new Error('the run has ended');
    const copy = new LoopbackCluster(
      this.nodes.map(({ id }) => id),
      this.options,
    );
    this.copy = copy;
    copy.writeFiles();
    for (const { location, processes } of this.all()) {
      await processes.pause();
      await copyDirectory(location.data, copy.node(location.id).location.data).finally(() =>
        processes.resume(),
      );
    }
    for (const { id } of copy.nodes) await copy.start(id);
    for (const { id } of copy.nodes) await copy.ready(id);
    return copy.nodes;
  }

  logs(): Logs {
    return readLogs(this.directory);
  }

  /** Kills all processes, and deletes all files. */
  async remove(): Promise<void> {
    this.end();
    this.supervisor.end();
    for (const server of this.all()) server.gone = true;
    await Promise.all([this.copy?.remove(), ...this.all().map(({ processes }) => processes.kill())]);
    removeTree(this.directory);
  }

  private writeFiles(): void {
    for (const node of this.nodes)
      for (const [path, text] of Object.entries(this.options.deployment.files?.(node, this.nodes) ?? {})) {
        mkdirSync(dirname(join(node.home, path)), { recursive: true });
        writeFileSync(join(node.home, path), text);
      }
  }
}
