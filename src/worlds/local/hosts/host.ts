import { chmodSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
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
  /** Mounts its disk; null: its data lie on the machine's own. */
  readonly mountDisk: (() => Promise<NodeDisk>) | null;
  /** Null: this machine lets nobody skew clocks. */
  readonly openClock: ((pids: () => number[], frozen: () => boolean) => Promise<NodeClock>) | null;
}

/** A host of a test: an address at first, and a clock and a disk from the first program on. */
export class LocalHost {
  readonly site: NodeSite;
  readonly network: Network;
  /** Killed for ever: nobody starts it again. */
  gone = false;
  paused = false;
  clock: NodeClock | null = null;
  disk: NodeDisk | null = null;
  readonly instances: ProcessInstance[] = [];
  /** The host itself: faults hit all its programs as one. */
  readonly processes = this;
  private readonly options: LocalHostOptions;
  private provisioned: Promise<void> | null = null;
  private readonly projects = new Map<string, Promise<readonly Mount[]>>();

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

  /** All that its programs have printed. */
  get output(): string {
    return lastByName(this.instances)
      .map(({ log }) => textOf(log.file))
      .join('');
  }

  /** The last lines that its programs have printed since they were last started. */
  get lastLines(): string[] {
    return lastByName(this.instances).flatMap(({ processes, name }) => processes.lastLines(name));
  }

  /** Gives it a disk and a clock, unless it has them. */
  provision(): Promise<void> {
    this.provisioned ??= this.createDevices();
    return this.provisioned;
  }

  private async createDevices(): Promise<void> {
    const { mountDisk, openClock } = this.options;
    if (mountDisk !== null) this.disk = await mountDisk();
    for (const folder of [this.site.data, this.site.home]) {
      mkdirSync(folder, { recursive: true });
      // Its programs may be several users'.
      chmodSync(folder, 0o1777);
    }
    await this.keep();
    const pids = () => this.instances.flatMap(({ processes }) => processes.pids());
    if (openClock !== null) this.clock = await openClock(pids, () => this.paused);
  }

  /** Makes all that is on its disk now safe from power losses, such as what a test needs before it can begin. */
  async keep(): Promise<void> {
    await this.disk?.sync();
  }

  /** Copies a project to the host, once, and returns the mounts by which programs see the copy in its place. */
  projectAt(root: string): Promise<readonly Mount[]> {
    let mounts = this.projects.get(root);
    if (mounts === undefined) {
      mounts = this.copy(root, join(this.site.data, `project-${this.projects.size + 1}`));
      this.projects.set(root, mounts);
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

  /** Ends all that runs there; says whether there was anything. */
  async kill(): Promise<boolean> {
    this.paused = false;
    const were = await Promise.all(this.instances.map((instance) => instance.kill()));
    return were.includes(true);
  }

  async pause(): Promise<void> {
    this.paused = true;
    await Promise.all(this.instances.map(({ processes }) => processes.pause()));
  }

  async resume(): Promise<boolean> {
    const was = this.paused;
    this.paused = false;
    await Promise.all(this.instances.map(({ processes }) => processes.resume()));
    return was;
  }

  /** Starts again what faults have ended. */
  start(): void {
    for (const instance of this.instances) if (instance.isKilled && !instance.isCommand) instance.start();
    this.clock?.apply();
  }

  async ready(): Promise<void> {
    await Promise.all(this.running.map((instance) => instance.ready()));
  }

  /** As `ready`, for programs that began before: rejects where one was killed, or has ended with an error. */
  async stillReady(): Promise<void> {
    for (const { whyOver } of lastByName(this.instances.filter(({ isCommand }) => !isCommand)))
      if (whyOver !== null) throw new Error(`${this.id} is not ready: ${whyOver}`);
    await this.ready();
  }

  /** Resolves when its programs are ready or have failed; failures are reported elsewhere. */
  async settled(): Promise<void> {
    await Promise.all(this.running.map((instance) => instance.settled()));
  }

  private get running(): ProcessInstance[] {
    return this.instances.filter(({ processes, isCommand }) => processes.alive && !isCommand);
  }
}

/** The last program of each name: those have one log. */
function lastByName(instances: readonly ProcessInstance[]): ProcessInstance[] {
  return [...new Map(instances.map((instance) => [instance.name, instance])).values()];
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    // It has printed nothing.
    return '';
  }
}
