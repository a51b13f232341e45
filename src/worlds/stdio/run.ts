import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { StartError } from '../../core/errors/start-error.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { removeTree } from '../../core/runtime/remove.ts';
import type { MessageDeployment } from '../../core/world/message-deployment.ts';
import type { NodeLocation } from '../../core/world/process-deployment.ts';
import type { RandomStream } from '../../core/world/random.ts';
import type { Artifacts } from '../../core/world/world.ts';
import { ClusterRun } from '../servers/cluster-run.ts';
import { Journal } from './journal.ts';
import { MessageNetwork } from './message-network.ts';
import { MessageRouter } from './message-router.ts';
import { NodeInitializer } from './node-initializer.ts';
import { NodeProcess } from './node-process.ts';
import type { Backlog } from './traffic.ts';
import { Watchdog } from './watchdog.ts';

export interface StdioOptions {
  readonly deployment: MessageDeployment;
  readonly nodes: readonly NodeId[];
  readonly random: RandomStream;
  /** The directory for the nodes' logs, or null to discard them. */
  readonly folder: string | null;
  /** Aborts the run. */
  readonly signal?: AbortSignal | undefined;
}

/** A cluster of processes that exchange messages over stdin and stdout. */
export class StdioRun extends ClusterRun<NodeProcess> {
  readonly network: MessageNetwork;
  readonly post: MessageRouter;
  private readonly options: StdioOptions;
  private readonly watchdog: Watchdog;
  private readonly greeter: NodeInitializer;
  /** The directory of the logs. It is temporary unless the options specify one. */
  private readonly folder: string;
  private readonly journal: Journal | undefined;

  constructor(options: StdioOptions) {
    const { nodes, deployment, random } = options;
    const folder = options.folder ?? mkdtempSync(join(tmpdir(), 'momus-'));
    const logs = resolve(folder, 'logs');
    const watchdog = new Watchdog();
    super({
      deployment: {
        processes: deployment.processes,
        startsWithin: deployment.startsWithin,
        ready: (location) => this.isReady(location),
      },
      locations: nodes.map((id, i) => ({ id, number: i + 1, address: '127.0.0.1', data: logs, home: logs })),
      processesOf: ({ id }, onExit) =>
        new NodeProcess({
          logs: join(logs, id),
          watchdog,
          onLine: (line) => this.post.take(id, line),
          onExit: (exit) => {
            this.post.hangUp(id);
            onExit(exit);
          },
        }),
      onStart: (location) => this.greeter.greet(location),
    });
    this.options = options;
    this.folder = folder;
    this.watchdog = watchdog;
    this.network = new MessageNetwork({
      nodes,
      delay: deployment.delay,
      random: random.fork('network'),
      now: () => this.now(),
      after: (delay, wake) => this.timers.after(delay, wake),
    });
    if (options.folder !== null && deployment.journal) this.journal = new Journal(folder, () => this.now());
    this.post = new MessageRouter({
      nodes,
      services: deployment.services,
      random,
      network: this.network,
      receivers: {
        write: (node, line) => this.cluster.node(node).processes.write(line),
        alive: (node) => this.cluster.running(node),
        backlog: () => backlogOf(this.cluster.all().map(({ processes }) => processes)),
        lastLines: (node) => this.cluster.node(node).processes.lastLines(),
      },
      now: () => this.now(),
      journal: this.journal?.add,
      fail: (error) => this.fail(error),
    });
    this.greeter = new NodeInitializer(this.post.client(), deployment, this.cluster.nodes);
  }

  async start(): Promise<void> {
    await this.cluster.bootstrap();
    this.startClock();
  }

  protected async tearDown(): Promise<Artifacts> {
    await Promise.all(this.cluster.all().map(({ processes }) => processes.kill()));
    await this.watchdog.close();
    this.journal?.flush();
    if (this.options.folder === null) removeTree(this.folder);
    return { counts: { messages: this.network.sent, lost: this.network.lost } };
  }

  private async isReady({ id }: NodeLocation): Promise<boolean> {
    const greeting = this.greeter.waitsFor(id);
    if (greeting !== undefined) throw new StartError(`it has not answered "${greeting}"`);
    return true;
  }
}

function backlogOf(processes: readonly NodeProcess[]): Backlog {
  const sum = (subset: readonly NodeProcess[]) => subset.reduce((total, { backlog }) => total + backlog, 0);
  return { running: sum(processes.filter(({ paused }) => !paused)), all: sum(processes) };
}
