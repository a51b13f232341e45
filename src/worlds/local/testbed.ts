import { join } from 'node:path';
import { REVISIT } from '../../../histories/revisit-events.ts';
import type { FileSystemKind } from '../../core/faults/durability.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { RandomStream } from '../../core/world/random.ts';
import type { Observation } from '../../core/world/world.ts';
import { NodeClock } from './clock/clock.ts';
import { NodeDisk } from './disk/disk.ts';
import { folderOf, type Lease } from './lease.ts';
import type { Devices } from './network/namespaces.ts';
import { Switch, type SwitchOptions } from './network/switch.ts';
import { undo } from './undo.ts';

export interface TestbedOptions {
  readonly random: RandomStream;
  readonly fileSystem?: FileSystemKind | undefined;
  now(): Nanos;
  observe(observation: Observation): void;
  /** Called if the switch fails. */
  fail(error: Error): void;
}

/** The caller's teardown steps, in execution order. */
export interface Teardown {
  /** Kills the processes of all nodes. */
  kill(): readonly Promise<unknown>[];
  /** Called when the processes are dead and the disks are still mounted. */
  beforeUnmount?(): void;
  /** The file to which captured packets are written. */
  readonly pcap?: string | undefined;
  /** Called when the switch has stopped and the namespaces still exist. */
  beforeRelease?(): void;
}

/** The switch, clocks and disks of one run on this machine. Spec tests and function tests both run on it. */
export class Testbed {
  readonly lease: Lease;
  readonly clocks = new Map<NodeId, NodeClock>();
  readonly disks = new Map<NodeId, NodeDisk>();
  private readonly options: TestbedOptions;
  private devices: Devices | null = null;
  private switch: Switch | null = null;

  constructor(lease: Lease, options: TestbedOptions) {
    this.lease = lease;
    this.options = options;
  }

  get network(): Switch {
    if (this.switch === null) throw new Error('the run has not started');
    return this.switch;
  }

  /** Packets sent and lost so far. */
  get counts(): Readonly<Record<string, number>> {
    return { ...this.switch?.counts };
  }

  /** Starts the switch between these devices, which the testbed owns from now on. */
  connect(devices: Devices, settings: Omit<SwitchOptions, 'lease' | 'devices' | 'seed'>): void {
    const seed = this.options.random.fork('network').uint32();
    this.devices = devices;
    this.switch = new Switch({ ...settings, lease: this.lease, devices: devices.all, seed });
    this.switch.failure.catch(this.options.fail);
  }

  /** Mounts the disk for a node's data. `slot` is the name of the node's directory. */
  async mountDisk(node: NodeId, slot: string = node): Promise<NodeDisk> {
    const folder = join(folderOf(this.lease), slot);
    const disk = await NodeDisk.mount({
      run: String(this.lease.id),
      node: slot,
      mountPoint: join(folder, 'data'),
      backing: join(folder, 'disk'),
      seed: String(this.options.random.fork(`disk/${node}`).uint32()),
      fileSystem: this.options.fileSystem,
    });
    disk.onRevisit = (value) => this.options.observe({ f: REVISIT, node, value });
    this.disks.set(node, disk);
    return disk;
  }

  /** Opens the clock that a node's processes see. `frozen` returns whether the node is paused. */
  async openClock(node: NodeId, processes: () => number[], frozen: () => boolean): Promise<NodeClock> {
    const { now, observe } = this.options;
    const clock = await NodeClock.open({
      now,
      processes,
      frozen,
      onRefusal: (pid, why) => observe({ f: 'clock/refused', node, value: { pid, why } }),
    });
    this.clocks.set(node, clock);
    return clock;
  }

  /** Kills all processes and removes the run from this machine. May be called again, and after a failed setup. */
  async tearDown({ kill, beforeUnmount, pcap, beforeRelease }: Teardown): Promise<void> {
    for (const clock of this.clocks.values()) clock.close();
    const killed = Promise.allSettled(kill());
    // A process that waits for a slow disk dies only once the disk responds.
    await Promise.allSettled([...this.disks.values()].map((disk) => disk.heal()));
    await killed;
    beforeUnmount?.();
    // `undo` removes or reports whatever is still alive or mounted after this.
    await Promise.allSettled([...this.disks.values()].map((disk) => disk.unmount()));
    await this.switch?.stop(pcap);
    beforeRelease?.();
    this.devices?.close();
    this.devices = null;
    undo(this.lease);
  }
}
