import { CLIENTS, type Fault, type Link, type NodeId } from '../../../core/faults/fault.ts';
import { BARE_LINK } from '../../../core/faults/link.ts';
import { LinkTable } from '../../../core/faults/link-table.ts';
import { quoted } from '../reach/shell.ts';
import type { RemoteHost } from '../remote-host.ts';
import { networkScript, type Peer, packetsLost, type SshConnection, undoNetwork } from './network.ts';

/** Packets that the rules have dropped. */
interface Losses {
  readonly lostToCuts?: number;
  readonly lostByChance?: number;
}

/** The links between remote hosts. Each change of a link rewrites the nftables and netem rules of all hosts. */
export class RemoteNetwork {
  /** The name of the run's nftables table. */
  private readonly table: string;
  private readonly hosts: ReadonlyMap<NodeId, RemoteHost>;
  private readonly links: LinkTable;
  /** Whether rules were ever installed. */
  private hasRules = false;

  constructor(table: string, hosts: ReadonlyMap<NodeId, RemoteHost>) {
    this.table = table;
    this.hosts = hosts;
    this.links = new LinkTable([...hosts.keys(), CLIENTS], BARE_LINK);
  }

  async inject(fault: Extract<Fault, { readonly kind: `network/${string}` }>): Promise<unknown> {
    const { links } = this;
    switch (fault.kind) {
      case 'network/cut':
        links.cut(fault.grudge, fault.mode);
        return this.apply();
      case 'network/heal':
        links.heal(fault.grudge);
        return { lostToCuts: 0, ...(await this.apply()) };
      case 'network/shape':
        links.shape(fault.links, fault.policy);
        return this.apply();
      case 'network/unshape':
        links.unshape(fault.links);
        return this.apply();
      case 'network/reset':
        return this.reset(fault.links);
    }
  }

  healAll(): Promise<Losses | null> {
    this.links.heal();
    this.links.unshape();
    return this.reapply();
  }

  /** Installs the rules again, if there ever were any. */
  async reapply(): Promise<Losses | null> {
    return this.hasRules ? this.apply() : null;
  }

  /** Installs the rules for the current links on every host. Returns the losses since the last call, if any. */
  private async apply(): Promise<Losses | null> {
    this.hasRules = true;
    const { table } = this;
    const undo = undoNetwork(table);
    const outputs = await Promise.all(
      [...this.hosts.values()].map((host) => {
        const { remote, session, traits } = host;
        const script = networkScript(table, this.peersOf(host), this.sshConnectionsAt(traits.address));
        return session.run(`later network ${quoted(remote.inNetwork(undo))}\n${remote.inNetwork(script)}`);
      }),
    );
    const output = outputs.join('\n');
    const lost = Object.entries({
      lostToCuts: packetsLost(output, 'cut'),
      lostByChance: packetsLost(output, 'loss'),
    });
    const nonZero = lost.filter(([, count]) => count > 0);
    return nonZero.length === 0 ? null : Object.fromEntries(nonZero);
  }

  private peersOf({ id, traits: { client } }: RemoteHost): Peer[] {
    const { links } = this;
    const peerAt = (other: NodeId, address: string, isForeign: boolean): Peer => ({
      address,
      isForeign,
      receives: links.policy(links.index(other), links.index(id)),
      sends: links.policy(links.index(id), links.index(other)),
    });
    const others = [...this.hosts.values()].filter((other) => other.id !== id);
    const peers = others.map((other) => peerAt(other.id, other.traits.address, false));
    return client === undefined || others.some(({ traits }) => traits.address === client)
      ? peers
      : [...peers, peerAt(CLIENTS, client, true)];
  }

  /** Lists the ssh connections that start or end at an address. A host may be the jump host of another. */
  private sshConnectionsAt(address: string): SshConnection[] {
    return [...this.hosts.values()].flatMap(({ traits }): SshConnection[] => {
      const { entrance } = traits;
      if (entrance === undefined) return [];
      if (traits.address === address)
        return [{ other: entrance.client, port: entrance.port, isServerSide: true }];
      return entrance.client === address
        ? [{ other: traits.address, port: entrance.port, isServerSide: false }]
        : [];
    });
  }

  /** Resets the TCP connections between hosts at both ends, and returns the number of sockets killed. */
  private async reset(links: readonly Link[]): Promise<{ readonly ends: number }> {
    const pairs = links.flatMap(([from, to]): Link[] => [
      [from, to],
      [to, from],
    ]);
    // Spare ssh connections, since a host may be the jump host of another.
    const ports = new Set([...this.hosts.values()].map(({ traits }) => traits.entrance?.port ?? '22'));
    const notSsh = [...ports].map((port) => `and sport != :${port} and dport != :${port}`).join(' ');
    const killedCounts = await Promise.all(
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
    return { ends: killedCounts.reduce((sum, count) => sum + count, 0) };
  }
}
