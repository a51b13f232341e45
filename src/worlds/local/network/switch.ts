import { Worker } from 'node:worker_threads';
import { CLIENTS, type Fault, type Link, type NodeId } from '../../../core/faults/fault.ts';
import { BARE_LINK, type LinkPolicy } from '../../../core/faults/link.ts';
import { LinkTable } from '../../../core/faults/link-table.ts';
import type { Seed } from '../../../core/world/random.ts';
import { addressOf, clientsAddress, type Lease } from '../lease.ts';
import { CaptureRing } from './capture.ts';
import { newSharedMemory, type SharedMemory, signalLinks, writePolicy } from './shared-policies.ts';
import type { SwitchTask } from './switch-loop.ts';

const WORKER = new URL('./switch-worker.js', import.meta.url);

export interface SwitchOptions {
  /** Determines the addresses of the nodes and the clients. */
  readonly lease: Lease;
  readonly nodes: readonly NodeId[];
  /** TUN devices: one per node, then the clients'. */
  readonly devices: readonly number[];
  readonly seed: Seed;
  /** Whether clients share the network faults of `nodes[0]`, as if they ran on that node. */
  readonly faultyClients: boolean;
  readonly capture: boolean;
  /** Whether `network/reset` will be used. It requires connection tracking, which has a cost. */
  readonly breaks: boolean;
}

/** The effect of the cuts that were just healed. */
export interface Healed {
  /** Number of packets dropped while the links were cut. */
  readonly lostToCuts: number;
}

/** The switch between nodes and clients. It runs in its own thread, so that a busy controller does not stall it. */
export class Switch {
  private readonly options: SwitchOptions;
  private readonly table: LinkTable;
  private readonly memory: SharedMemory;
  private readonly ring: CaptureRing | null;
  private readonly ended: Promise<unknown>;
  /** For each cut link, its count of lost packets when the cut began. */
  private readonly lostAtCutStart = new Map<number, number>();
  /** Rejects when the switch fails; never resolves. */
  readonly failure: Promise<never>;

  constructor(options: SwitchOptions) {
    const { lease, nodes, devices, seed, breaks } = options;
    const addresses = [...nodes.map((_, i) => addressOf(lease, i + 1)), clientsAddress(lease)].map(asNumber);
    this.options = options;
    this.table = new LinkTable([...nodes, CLIENTS], BARE_LINK);
    this.memory = newSharedMemory(devices.length ** 2);
    for (let link = 0; link < devices.length ** 2; link++) writePolicy(this.memory, link, BARE_LINK);
    this.ring = options.capture ? new CaptureRing() : null;
    const capture = this.ring === null ? null : this.ring.memory;
    const task: SwitchTask = { devices, addresses, memory: this.memory, seed, capture, breaks };
    const worker = new Worker(WORKER, { workerData: task });
    this.ended = new Promise((resolve) => worker.once('exit', resolve));
    this.failure = new Promise((_, reject) => {
      worker.once('error', (cause) => reject(new Error('the network switch failed', { cause })));
    });
    // Avoid an unhandled rejection. Callers that await `failure` still see the error.
    this.failure.catch(() => {});
  }

  /** Total numbers of packets sent and lost. */
  get counts(): { readonly sent: number; readonly lost: number } {
    const total = (perLink: Int32Array) => perLink.reduce((sum, count) => sum + count, 0);
    return { sent: total(this.memory.sent), lost: total(this.memory.lost) };
  }

  /** Counts the packets lost on the links that were just healed. Zero means that the cut had no effect. */
  private takeHealed(): Healed | null {
    const healed = [...this.lostAtCutStart].filter(([link]) => this.table.policies[link]!.cut === 'none');
    for (const [link] of healed) this.lostAtCutStart.delete(link);
    if (healed.length === 0) return null;
    return {
      lostToCuts: healed.reduce((sum, [link, before]) => sum + this.memory.lost[link]! - before, 0),
    };
  }

  /** Injects a network fault. If it heals any cuts, returns their effect. */
  inject(fault: Extract<Fault, { readonly kind: `network/${string}` }>): Healed | null {
    const { table, memory } = this;
    if (fault.kind === 'network/unshape') {
      this.unshape(fault.links);
      return null;
    }
    if (fault.kind === 'network/reset') {
      if (!this.options.breaks) throw new Error("connections can't be broken in this run");
      const reversed = fault.links.map(([from, to]): Link => [to, from]);
      signalLinks(memory.resets, this.withClientLinks(table.numbers([...fault.links, ...reversed])));
      return null;
    }
    if (fault.kind === 'network/cut') table.cut(fault.grudge, fault.mode);
    else if (fault.kind === 'network/heal') table.heal(fault.grudge);
    else table.shape(fault.links, fault.policy);
    this.publish();
    return this.takeHealed();
  }

  heal(): Healed | null {
    this.table.heal();
    this.unshape();
    return this.takeHealed();
  }

  /**
   * Restores the initial policy of `links`, or of all links, and delivers their delayed packets immediately, in order.
   */
  private unshape(links?: readonly Link[]): void {
    const unshaped = this.table.unshape(links);
    this.publish();
    signalLinks(this.memory.flushes, this.withClientLinks(unshaped));
  }

  /** Stops the switch, and resolves when it no longer uses the devices. Writes captured packets to the file `pcap`. */
  async stop(pcap?: string): Promise<void> {
    Atomics.store(this.memory.stop, 0, 1);
    await this.ended;
    if (pcap !== undefined) this.ring?.writeTo(pcap);
  }

  private publish(): void {
    for (const [link, { cut }] of this.table.policies.entries()) {
      if (cut !== 'none' && !this.lostAtCutStart.has(link))
        this.lostAtCutStart.set(link, this.memory.lost[link]!);
      writePolicy(this.memory, link, this.policyOf(link));
    }
  }

  /**
   * Returns a link's effective policy. With `faultyClients`, a client link that is not itself cut uses the policy of
   * the first node's corresponding link.
   */
  private policyOf(link: number): LinkPolicy {
    const { table, options } = this;
    const policy = table.policies[link]!;
    const clients = options.nodes.length;
    const [from, to] = [Math.floor(link / table.size), link % table.size];
    if (!options.faultyClients || policy.cut !== 'none' || (from !== clients && to !== clients))
      return policy;
    return table.policy(from === clients ? 0 : from, to === clients ? 0 : to);
  }

  /** With `faultyClients`, adds the client link that corresponds to each link of the first node. */
  private withClientLinks(links: readonly number[]): number[] {
    const { size } = this.table;
    const clients = this.options.nodes.length;
    if (!this.options.faultyClients) return [...links];
    return links.flatMap((link) => {
      const [from, to] = [Math.floor(link / size), link % size];
      if (from === 0) return [link, clients * size + to];
      return to === 0 ? [link, from * size + clients] : [link];
    });
  }
}

function asNumber(address: string): number {
  return address.split('.').reduce((number, part) => number * 256 + Number(part), 0);
}
