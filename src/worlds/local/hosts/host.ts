import { chmodSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { NOT_READY } from '../../../../histories/recorded-texts.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { NodeLocation } from '../../../core/world/process-deployment.ts';
import type { NodeClock } from '../clock/clock.ts';
import type { NodeDisk } from '../disk/disk.ts';
import type { Mount } from './namespaces.ts';
import type { ProcessInstance } from './process-instance.ts';
import { copyProject } from './project-copy.ts';
import type { Network } from './sockets.ts';

export interface LocalHostOptions {
  /** The host's ID, IP address and directories. */
  readonly location: NodeLocation;
  readonly network: Network;
  /** Mounts a disk that supports fault injection. Null if the host uses a plain directory instead. */
  readonly mountDisk: (() => Promise<NodeDisk>) | null;
  /** Creates the host's skewable clock. Null if clocks cannot be skewed on this machine. */
  readonly openClock: ((pids: () => number[], isPaused: () => boolean) => Promise<NodeClock>) | null;
}

/**
 * One host of a test's cluster, emulated by processes on this machine. A host starts with only an address. It gets a
 * clock and a disk when its first program starts.
 */
export class LocalHost {
  readonly location: NodeLocation;
  readonly network: Network;
  /** Whether the host was killed permanently. */
  gone = false;
  paused = false;
  clock: NodeClock | null = null;
  disk: NodeDisk | null = null;
  /**
   * The programs started on this host. An instance with `isCommand` is a one-off command; any other is a long-running
   * server.
   */
  readonly instances: ProcessInstance[] = [];
  /**
   * The target of kill, pause and resume faults. It is the host itself, because these faults affect all of its
   * programs.
   */
  readonly processes = this;
  private readonly options: LocalHostOptions;
  private provisioning: Promise<void> | null = null;
  private readonly projectMounts = new Map<string, Promise<readonly Mount[]>>();

  constructor(options: LocalHostOptions) {
    this.options = options;
    this.location = options.location;
    this.network = options.network;
  }

  get id(): NodeId {
    return this.location.id;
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
    this.provisioning ??= this.createDiskAndClock();
    return this.provisioning;
  }

  private async createDiskAndClock(): Promise<void> {
    const { mountDisk, openClock } = this.options;
    if (mountDisk !== null) this.disk = await mountDisk();
    for (const directory of [this.location.data, this.location.home]) {
      mkdirSync(directory, { recursive: true });
      // Programs may run as different users.
      chmodSync(directory, 0o1777);
    }
    await this.syncDisk();
    const pids = () => this.instances.flatMap(({ processes }) => processes.pids());
    if (openClock !== null) this.clock = await openClock(pids, () => this.paused);
  }

  /** Makes the disk's current contents durable, for example after a test's setup. */
  async syncDisk(): Promise<void> {
    await this.disk?.endSetup();
  }

  /** Copies a project to the host, once. Returns the mounts that put the copy at the project's original path. */
  projectAt(root: string): Promise<readonly Mount[]> {
    let mounts = this.projectMounts.get(root);
    if (mounts === undefined) {
      mounts = this.copyAndListMounts(
        root,
        join(this.location.data, `project-${this.projectMounts.size + 1}`),
      );
      this.projectMounts.set(root, mounts);
    }
    return mounts;
  }

  /** Copies the project. Its shared directories are not copied, but mounted into the copy. */
  private async copyAndListMounts(root: string, to: string): Promise<readonly Mount[]> {
    const sharedPaths = await copyProject(root, to);
    await this.syncDisk();
    return [
      ...sharedPaths.map((path) => ({ from: join(root, path), at: join(to, path) })),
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

  /** Resumes all programs. Returns whether the host was paused. */
  async resume(): Promise<boolean> {
    const wasPaused = this.paused;
    this.paused = false;
    await Promise.all(this.instances.map(({ processes }) => processes.resume()));
    return wasPaused;
  }

  /** Restarts the servers that faults killed. */
  start(): void {
    for (const instance of this.instances) if (instance.isKilled && !instance.isCommand) instance.start();
    this.clock?.apply();
  }

  /** Resolves when every running server is ready. */
  async ready(): Promise<void> {
    await Promise.all(this.runningServers.map((instance) => instance.ready()));
  }

  /** Like `ready`, but rejects if a server has already been killed or has exited with an error. */
  async stillReady(): Promise<void> {
    for (const { exitReason } of latestByName(this.instances.filter(({ isCommand }) => !isCommand)))
      if (exitReason !== null) throw new Error(`${this.id} is ${NOT_READY}: ${exitReason}`);
    await this.ready();
  }

  /** Resolves when every running server is ready or has failed. Failures are reported elsewhere. */
  async settled(): Promise<void> {
    await Promise.all(this.runningServers.map((instance) => instance.settled()));
  }

  private get runningServers(): ProcessInstance[] {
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
