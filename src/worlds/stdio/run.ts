import { createWriteStream, mkdtempSync, type WriteStream } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { StartError } from '../../core/errors/start-error.ts';
import type { Fault, NodeId } from '../../core/faults/fault.ts';
import { healBy } from '../../core/faults/healing.ts';
import { refuseForeign } from '../../core/faults/worlds.ts';
import { removeTree } from '../../core/runtime/remove.ts';
import { Deadline } from '../../core/watchdog/deadline.ts';
import type { Client } from '../../core/world/client.ts';
import type { MessageDeployment } from '../../core/world/message-deployment.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { NodeSite } from '../../core/world/process-deployment.ts';
import type { RandomStream } from '../../core/world/random.ts';
import type { Cancel, Observation } from '../../core/world/world.ts';
import { performOnProcesses } from '../servers/process-faults.ts';
import { ServerCluster, type ServerNode } from '../servers/server-cluster.ts';
import { Supervisor } from '../servers/supervisor.ts';
import { Greeter } from './greeter.ts';
import { MessageNetwork } from './message-network.ts';
import { NodeProcess } from './node-process.ts';
import { Post } from './post.ts';
import type { Backlog } from './traffic.ts';
import { Watchdog } from './watchdog.ts';

export interface StdioOptions {
  readonly deployment: MessageDeployment;
  readonly nodes: readonly NodeId[];
  readonly random: RandomStream;
  /** Folder for the logs of nodes; null: they are not kept. */
  readonly folder: string | null;
  /** Ends the run before its time. */
  readonly signal?: AbortSignal | undefined;
}

/** The processes of a run: their messages, and how they are started, hit by faults and brought back. */
export class StdioRun {
  readonly cluster: ServerCluster<NodeProcess>;
  readonly network: MessageNetwork;
  readonly post: Post;
  private readonly options: StdioOptions;
  private readonly supervisor: Supervisor;
  private readonly watchdog = new Watchdog();
  private readonly listeners: ((observation: Observation) => void)[] = [];
  private readonly greeter: Greeter;
  private readonly temporary: string | null;
  private journal: WriteStream | null = null;
  private began = process.hrtime.bigint();
  private fail: (error: Error) => void = () => {};
  /** Rejects when a node breaks the protocol; never resolves. */
  readonly failure = new Promise<never>((_, reject) => {
    this.fail = reject;
  });

  constructor(options: StdioOptions, after: (delay: Nanos, wake: () => void) => Cancel) {
    const { nodes, deployment, random, folder } = options;
    this.options = options;
    // Callers that await it see it.
    this.failure.catch(() => {});
    this.temporary = folder === null ? mkdtempSync(join(tmpdir(), 'momus-')) : null;
    const logs = resolve(folder ?? this.temporary!, 'logs');
    const servers = nodes.map((id, i): ServerNode<NodeProcess> => {
      const processes = new NodeProcess({
        logs: join(logs, id),
        watchdog: this.watchdog,
        onLine: (line) => this.post.take(id, line),
        onExit: (exit) => {
          this.post.hangUp(id);
          this.supervisor.exited(server, exit);
        },
      });
      const site: NodeSite = { id, number: i + 1, address: '127.0.0.1', data: logs, home: logs };
      const server: ServerNode<NodeProcess> = { site, processes, exit: null, gone: false };
      return server;
    });
    this.cluster = new ServerCluster(
      servers,
      {
        processes: deployment.processes,
        startsWithin: deployment.startsWithin,
        ready: (site) => this.isReady(site),
      },
      ({ site }) => this.greeter.greet(site),
      (time) => new Deadline(time),
    );
    this.supervisor = new Supervisor({
      cluster: this.cluster,
      deployment: {},
      explains: () => undefined,
      report: (observation) => this.report(observation),
    });
    this.network = new MessageNetwork({
      ...{ nodes, after, delay: deployment.delay, now: () => this.now(), random: random.fork('network') },
    });
    this.post = new Post({
      nodes,
      services: deployment.services,
      random,
      network: this.network,
      receivers: {
        write: (node, line) => this.cluster.node(node).processes.write(line),
        alive: (node) => this.cluster.running(node),
        backlog: () => backlogOf(servers.map(({ processes }) => processes)),
        lastLines: (node) => this.cluster.node(node).processes.lastLines(),
      },
      now: () => this.now(),
      journal: this.openJournal(),
      fail: (error) => this.fail(error),
    });
    this.greeter = new Greeter(this.post.client(), deployment, this.cluster.nodes);
  }

  /** Time since the run began, ns. */
  now(): Nanos {
    return Number(process.hrtime.bigint() - this.began);
  }

  client(): Client {
    return this.options.deployment.newClient(this.post.client());
  }

  observe(listener: (observation: Observation) => void): void {
    this.listeners.push(listener);
  }

  async start(): Promise<void> {
    await this.cluster.bootstrap();
    this.began = process.hrtime.bigint();
  }

  /** Ends everything. */
  async stop(): Promise<Readonly<Record<string, number>>> {
    this.cluster.end();
    this.supervisor.end();
    await Promise.all(this.cluster.all().map(({ processes }) => processes.kill()));
    await this.watchdog.close();
    await new Promise((resolve) => (this.journal === null ? resolve(null) : this.journal.end(resolve)));
    if (this.temporary !== null) removeTree(this.temporary);
    const { sent, lost } = this.network;
    return { messages: sent, lost, exits: this.supervisor.exits, nanos: this.now() };
  }

  async inject(fault: Fault): Promise<unknown> {
    refuseForeign('stdio', fault);
    switch (fault.kind) {
      case 'process/kill': {
        const answer = await performOnProcesses(this.cluster, fault);
        this.post.hangUp(fault.node);
        return answer;
      }
      case 'process/start':
      case 'process/pause':
      case 'process/resume':
        return performOnProcesses(this.cluster, fault);
      default:
        return this.network.inject(fault);
    }
  }

  /** Undoes every fault. A node that does not come back by itself is reported, and is no failure of the run. */
  healAll(): Promise<unknown> {
    const { network, cluster } = this;
    return healBy<'stdio'>({
      'network/heal': () => network.healAll(),
      'network/unshape': null,
      'process/resume': () => {
        for (const { processes } of cluster.all()) processes.resume();
      },
      'process/start': async () => {
        for (const [node, why] of await cluster.recover())
          this.report({ f: 'process/not-ready', node: node === '' ? undefined : node, value: why });
      },
    });
  }

  /** A file with a line for each message: when it was sent, ns, and the message. */
  private openJournal(): ((line: string) => void) | undefined {
    const { folder, deployment } = this.options;
    if (folder === null || !deployment.journal) return undefined;
    const file = createWriteStream(join(folder, 'messages.jsonl'));
    // A full disk costs the journal and not the run.
    file.on('error', () => {});
    this.journal = file;
    return (line) => file.write(`{"time":${this.now()},"message":${line}}\n`);
  }

  private report(observation: Observation): void {
    for (const listener of this.listeners) listener(observation);
  }

  private async isReady({ id }: NodeSite): Promise<boolean> {
    const greeting = this.greeter.waitsFor(id);
    if (greeting !== undefined) throw new StartError(`it has not answered "${greeting}"`);
    return true;
  }
}

function backlogOf(processes: readonly NodeProcess[]): Backlog {
  const sum = (some: readonly NodeProcess[]) => some.reduce((total, { backlog }) => total + backlog, 0);
  return { running: sum(processes.filter(({ paused }) => !paused)), all: sum(processes) };
}
