import { UsageError } from '../../core/errors/usage-error.ts';
import { CLIENTS, type Fault, type FaultKind, type Link, type NodeId } from '../../core/faults/fault.ts';
import { BARE_LINK, type LinkPolicy } from '../../core/faults/link.ts';
import { LinkTable } from '../../core/faults/link-table.ts';
import { clockScript, MAX_DRIFT, RESET_CLOCK, skewIn } from './faults/clock.ts';
import { EMPTY_DISK, fillDisk } from './faults/disk.ts';
import {
  needsNetem,
  networkScript,
  type Peer,
  packetsLost,
  undoNetwork,
  type Way,
} from './faults/network.ts';
import { addressIn, type Means } from './probe.ts';
import type { Remote, ServiceChange } from './reach/remote.ts';
import { quoted } from './reach/shell.ts';
import { RemoteHost } from './remote-host.ts';
import type { RemoteRun } from './remote-run.ts';

/** Faults of the machines themselves, whatever runs there. */
export type MachineFault = Extract<
  Fault,
  { readonly kind: `network/${string}` | `clock/${string}` | 'disk/enospc' | 'disk/heal' }
>;

/** Conditions of kinds of faults; others need the host alone. */
const MEANS_OF: Readonly<Partial<Record<FaultKind, Means>>> = {
  'network/cut': 'network',
  'network/heal': 'network',
  'network/shape': 'network',
  'network/unshape': 'network',
  'network/reset': 'reset',
  'clock/step': 'clock',
  'clock/drift': 'clock',
  'clock/strobe': 'clock',
  'clock/reset': 'clock',
  'disk/enospc': 'disk',
  'disk/heal': 'disk',
};

/** The hosts of a run, with their networks, clocks and disks. Everything is undone when they are closed or lost. */
export class RemoteHosts {
  readonly run: RemoteRun;
  /** Rejects when a host is lost: nobody knows then what faults it has. */
  readonly lost: Promise<never>;
  private readonly hosts: ReadonlyMap<NodeId, RemoteHost>;
  private readonly links: LinkTable;
  /** Whether any host has rules, or had some. */
  private hasRules = false;

  private constructor(run: RemoteRun, hosts: readonly RemoteHost[]) {
    this.run = run;
    this.hosts = new Map(hosts.map((host) => [host.id, host]));
    this.links = new LinkTable([...this.hosts.keys(), CLIENTS], BARE_LINK);
    this.lost = Promise.race(hosts.map(({ session }) => session.lost));
    this.lost.catch(() => {});
  }

  /** Connects to all. Throws a `UsageError` for the first that can't be reached. */
  static async open(remotes: ReadonlyMap<NodeId, Remote>, run: RemoteRun): Promise<RemoteHosts> {
    const opened = await Promise.allSettled(
      [...remotes].map(([id, remote]) => RemoteHost.open(id, remote, run)),
    );
    const hosts = opened.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
    const failed = opened.find((one) => one.status === 'rejected');
    const shared = run.isDry ? undefined : sharedAddress(hosts);
    if (failed === undefined && shared === undefined) return new RemoteHosts(run, hosts);
    await Promise.all(hosts.map(({ session }) => session.close()));
    throw failed?.reason ?? shared;
  }

  host(id: NodeId): RemoteHost {
    const host = this.hosts.get(id);
    if (host === undefined) throw new Error(`no host "${id}"; there are ${[...this.hosts.keys()]}`);
    return host;
  }

  /** Whether all hosts can have such faults, or what one of them lacks. */
  can(fault: FaultKind): true | string {
    const means = MEANS_OF[fault];
    return means === undefined || this.has(means);
  }

  /** As `can`, for links with such a policy. */
  canShape(policy: Partial<LinkPolicy>): true | string {
    return !needsNetem(policy) || this.has('netem');
  }

  /** Whether all hosts have this, or why one doesn't. */
  has(means: Means): true | string {
    for (const { id, traits } of this.hosts.values()) {
      const why = traits.lacks[means];
      if (why !== undefined) return `${id}: ${why}`;
    }
    return true;
  }

  /** Injects or repairs a fault. `data`: the folder whose disk is meant. */
  async inject(fault: MachineFault, data = ''): Promise<unknown> {
    const { links } = this;
    switch (fault.kind) {
      case 'network/cut':
        links.cut(fault.grudge, fault.mode);
        return this.carryOut();
      case 'network/heal':
        links.heal(fault.grudge);
        return { lostToCuts: 0, ...(await this.carryOut()) };
      case 'network/shape':
        links.shape(fault.links, fault.policy);
        return this.carryOut();
      case 'network/unshape':
        links.unshape(fault.links);
        return this.carryOut();
      case 'network/reset':
        return this.reset(fault.links);
      case 'clock/step':
        return skewIn(await this.at(fault.node, clockScript(['step', fault.by])));
      case 'clock/drift':
        if (Math.abs(fault.ppm) > MAX_DRIFT)
          throw new Error(`a clock of a machine can drift by at most ${MAX_DRIFT} ppm, not by ${fault.ppm}`);
        return this.at(fault.node, clockScript(['drift', fault.ppm]));
      case 'clock/strobe':
        return this.at(fault.node, clockScript(['strobe', fault.by, fault.period, fault.lasts]));
      case 'clock/reset':
        return skewIn(await this.at(fault.node, RESET_CLOCK));
      case 'disk/enospc':
        return { left: Number(await this.at(fault.node, fillDisk(data))) };
      case 'disk/heal':
        return this.at(fault.node, EMPTY_DISK);
    }
  }

  /** Heals all links, clocks and disks; gives what came of the links. `folderOf`: the folder whose disk may be full. */
  async healAll(folderOf: (id: NodeId) => string | undefined): Promise<unknown> {
    this.links.heal();
    this.links.unshape();
    const lost = this.hasRules ? await this.carryOut() : null;
    for (const node of this.hosts.keys()) {
      const data = folderOf(node);
      if (this.can('clock/reset') === true) await this.inject({ kind: 'clock/reset', node });
      if (data !== undefined && this.can('disk/heal') === true)
        await this.inject({ kind: 'disk/heal', node }, data);
    }
    return lost;
  }

  /** Changes all programs of a host at once. A container that is started again may have another address, and has a network without rules. */
  async change(id: NodeId, change: ServiceChange): Promise<void> {
    const host = this.host(id);
    const { remote } = host;
    await host.change(change);
    if (change !== 'start' || remote.isMachine === true) return;
    const address = addressIn(await host.session.run(remote.address), remote);
    host.traits = { ...host.traits, address };
    if (this.hasRules) await this.carryOut();
  }

  /** Undoes everything. */
  async close(): Promise<void> {
    await Promise.all([...this.hosts.values()].map(({ session }) => session.close()));
  }

  private async at(id: NodeId, script: string): Promise<string | null> {
    return (await this.host(id).session.run(script)) || null;
  }

  /** Has every host treat its links as the table says. Gives the packets that were lost since the last time, where there were any. */
  private async carryOut(): Promise<{ lostToCuts?: number; lostByChance?: number } | null> {
    this.hasRules = true;
    const table = `momus_${this.run.name}`;
    const undo = undoNetwork(table);
    const printed = await Promise.all(
      [...this.hosts.values()].map((host) => {
        const { remote, session, traits } = host;
        const script = networkScript(table, this.peersOf(host), this.waysAt(traits.address));
        return session.run(`later network ${quoted(remote.inNetwork(undo))}\n${remote.inNetwork(script)}`);
      }),
    );
    const all = printed.join('\n');
    const lost = Object.entries({
      lostToCuts: packetsLost(all, 'cut'),
      lostByChance: packetsLost(all, 'loss'),
    });
    const some = lost.filter(([, count]) => count > 0);
    return some.length === 0 ? null : Object.fromEntries(some);
  }

  private peersOf({ id, traits: { client } }: RemoteHost): Peer[] {
    const { links } = this;
    const peerAt = (other: NodeId, address: string, isForeign: boolean): Peer => ({
      ...{ address, isForeign },
      receives: links.policy(links.index(other), links.index(id)),
      sends: links.policy(links.index(id), links.index(other)),
    });
    const others = [...this.hosts.values()].filter((other) => other.id !== id);
    const peers = others.map((other) => peerAt(other.id, other.traits.address, false));
    return client === undefined || others.some(({ traits }) => traits.address === client)
      ? peers
      : [...peers, peerAt(CLIENTS, client, true)];
  }

  /** The ssh connections that begin or end at an address: hosts may be reached by way of others. */
  private waysAt(address: string): Way[] {
    return [...this.hosts.values()].flatMap(({ traits }): Way[] => {
      const { entrance } = traits;
      if (entrance === undefined) return [];
      if (traits.address === address) return [{ other: entrance.client, port: entrance.port, isOwn: true }];
      return entrance.client === address
        ? [{ other: traits.address, port: entrance.port, isOwn: false }]
        : [];
    });
  }

  /** Breaks the TCP connections between hosts, at both ends; gives how many ends there were. */
  private async reset(links: readonly Link[]): Promise<{ readonly ends: number }> {
    const pairs = links.flatMap(([from, to]): Link[] => [
      [from, to],
      [to, from],
    ]);
    // Hosts may be reached by way of others.
    const ports = new Set([...this.hosts.values()].map(({ traits }) => traits.entrance?.port ?? '22'));
    const notSsh = [...ports].map((port) => `and sport != :${port} and dport != :${port}`).join(' ');
    const broken = await Promise.all(
      [...this.hosts.values()].map(async (host) => {
        const { id, remote, session, traits } = host;
        const others = new Set(pairs.flatMap(([from, to]) => (from === id ? [to] : [])));
        const addresses = [...others].flatMap(
          (other) =>
            this.hosts.get(other)?.traits.address ?? (other === CLIENTS ? (traits.client ?? []) : []),
        );
        if (addresses.length === 0) return 0;
        const kill = addresses.map(
          (address) => `ss --kill --no-header --tcp state connected dst ${address} ${notSsh}`,
        );
        const ends = await session.run(remote.inNetwork(`{ ${kill.join('; ')}; } 2>/dev/null | wc -l`));
        return Number(ends);
      }),
    );
    return { ends: broken.reduce((sum, one) => sum + one, 0) };
  }
}

/** Why hosts can't be told apart: rules for one address would hit both, or neither. Machines behind the NAT of Vagrant all have the same. */
function sharedAddress(hosts: readonly RemoteHost[]): UsageError | undefined {
  const seen = new Map<string, NodeId>();
  for (const { id, traits } of hosts) {
    const { address } = traits;
    const other = seen.get(address);
    if (other !== undefined)
      return new UsageError(
        `${other} and ${id} have the same address, ${address}; name the one by which other hosts reach each, with ?address=10.0.0.7`,
      );
    seen.set(address, id);
  }
  return undefined;
}
