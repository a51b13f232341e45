import { chmodSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { NOT_READY } from '../../../../histories/recorded-texts.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { NodeSite } from '../../../core/world/process-deployment.ts';
import type { NodeClock } from '../clock/clock.ts';
import type { NodeDisk } from '../disk/disk.ts';
import type { ProcessInstance } from './process-instance.ts';
import { copyProject } from './project-copy.ts';
import type { Network } from './sockets.ts';
import type { Mount } from './surroundings.ts';

export interface LocalHostOptions {
  readonly site: NodeSite;
  readonly network: Network;
  /** Mounts the host's disk. Null if the data is stored on the machine's own disk. */
  readonly mountDisk: (() => Promise<NodeDisk>) | null;
  /** Null if clocks cannot be skewed on this machine. */
  readonly openClock: ((pids: () => number[], frozen: () => boolean) => Promise<NodeClock>) | null;
}

/** A host of a test. It starts as only an address, and gets a clock and a disk with its first program. */
export class LocalHost {
  readonly site: NodeSite;
  readonly network: Network;
  /** Whether the host was killed permanently. */
  gone = false;
  paused = false;
  clock: NodeClock | null = null;
  disk: NodeDisk | null = null;
  readonly instances: ProcessInstance[] = [];
  /** Process faults apply to all of a host's programs together, so the host is its own process group. */
  readonly processes = this;
  private readonly options: LocalHostOptions;
  private provisioned: Promise<void> | null = null;
  private readonly projectMounts = new Map<string, Promise<readonly Mount[]>>();

  constructor(options: LocalHostOptions) {
    this.options = options;
    this.site = options.site;
    this.network = options.network;
  }

  get id(): NodeId {
    return this.site.id;
  }

  get alive(): boolean {
    return this.instances.some(({ processes }) => processes.alive);
  }

  /** The combined output of the host's programs. */
  get output(): string {
    return latestByName(this.instances)
      .map(({ log }) => readIfExists(log.file))
      .join('');
  }

  /** The last lines of output of each program since its latest start. */
  get lastLines(): string[] {
    return latestByName(this.instances).flatMap(({ processes, name }) => processes.lastLines(name));
  }

  /** Creates the host's disk and clock on the first call. */
  provision(): Promise<void> {
    this.provisioned ??= this.createDevices();
    return this.provisioned;
  }

  private async createDevices(): Promise<void> {
    const { mountDisk, openClock } = this.options;
    if (mountDisk !== null) this.disk = await mountDisk();
    for (const folder of [this.site.data, this.site.home]) {
      mkdirSync(folder, { recursive: true });
      // Programs may run as different users.
      chmodSync(folder, 0o1777);
    }
    await this.keep();
    const pids = () => this.instances.flatMap(({ processes }) => processes.pids());
    if (openClock !== null) this.clock = await openClock(pids, () => this.paused);
  }

  /** Makes the disk's current contents durable, for example after a test's setup. */
  async keep(): Promise<void> {
    await this.disk?.sync();
  }

  /** Copies a project to the host, once. Returns the mounts that put the copy at the project's original path. */
  projectAt(root: string): Promise<readonly Mount[]> {
    let mounts = this.projectMounts.get(root);
    if (mounts === undefined) {
      mounts = this.copy(root, join(this.site.data, `project-${this.projectMounts.size + 1}`));
      this.projectMounts.set(root, mounts);
    }
    return mounts;
  }

  private async copy(root: string, to: string): Promise<readonly Mount[]> {
    const shared = await copyProject(root, to);
    await this.keep();
    return [
      ...shared.map((path) => ({ from: join(root, path), at: join(to, path) })),
      { from: to, at: root },
    ];
  }

  /** Kills all programs. Returns whether any was running. */
  async kill(): Promise<boolean> {
    this.paused = false;
    const wereAlive = await Promise.all(this.instances.map((instance) => instance.kill()));
    return wereAlive.includes(true);
  }

  async pause(): Promise<void> {
    this.paused = true;
    await Promise.all(this.instances.map(({ processes }) => processes.pause()));
  }

  async resume(): Promise<boolean> {
    const wasPaused = this.paused;
    this.paused = false;
    await Promise.all(this.instances.map(({ processes }) => processes.resume()));
    return wasPaused;
  }

  /** Restarts the programs that faults killed. */
  start(): void {
    for (const instance of this.instances) if (instance.isKilled && !instance.isCommand) instance.start();
    this.clock?.apply();
  }

  async ready(): Promise<void> {
    await Promise.all(this.running.map((instance) => instance.ready()));
  }

  /** Like `ready`, but rejects if a program has already been killed or has exited with an error. */
  async stillReady(): Promise<void> {
    for (const { whyOver } of latestByName(this.instances.filter(({ isCommand }) => !isCommand)))
      if (whyOver !== null) throw new Error(`${this.id} is ${NOT_READY}: ${whyOver}`);
    await this.ready();
  }

  /** Resolves when every program is ready or has failed. Failures are reported elsewhere. */
  async settled(): Promise<void> {
    await Promise.all(this.running.map((instance) => instance.settled()));
  }

  private get running(): ProcessInstance[] {
    return this.instances.filter(({ processes, isCommand }) => processes.alive && !isCommand);
  }
}

/** Returns the latest instance of each name. Instances with the same name share a log. */
function latestByName(instances: readonly ProcessInstance[]): ProcessInstance[] {
  return [...new Map(instances.map((instance) => [instance.name, instance])).values()];
}

function readIfExists(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    // The program has not written a log.
    return '';
  }
}
