import {
  CLIENTS,
  type Fault,
  type FaultKind,
  type Grudge,
  type Link,
  type NodeId,
} from '../../../../core/faults/fault.ts';
import type { LinkPolicy } from '../../../../core/faults/link.ts';
import { POWERED } from '../../../../core/faults/worlds.ts';
import { TESTER } from '../../../../core/function-test/run/tester.ts';
import { openPorts } from '../../../remote/ports.ts';
import { remoteAt } from '../../../remote/reach/addresses.ts';
import type { Remote, ServiceChange } from '../../../remote/reach/remote.ts';
import { type MachineFault, RemoteHosts } from '../../../remote/remote-hosts.ts';
import { newRemoteRun } from '../../../remote/remote-run.ts';
import type { Place } from '../host-provider.ts';
import { placeAt } from './place.ts';

/** Changes of a host's programs by the faults that ask for them. */
const CHANGES: Readonly<Partial<Record<FaultKind, ServiceChange>>> = {
  'process/kill': 'kill',
  'process/start': 'start',
  'process/pause': 'pause',
  'process/resume': 'resume',
};

/** Hosts of a test that Momus reaches by itself, so that it needs no commands for faults there. */
export class Machines {
  private readonly remotes: ReadonlyMap<NodeId, Remote>;
  private readonly hosts: RemoteHosts;
  /** The ports at which each listened when the test began. */
  private readonly ports = new Map<NodeId, readonly number[]>();

  private constructor(remotes: ReadonlyMap<NodeId, Remote>, hosts: RemoteHosts) {
    this.remotes = remotes;
    this.hosts = hosts;
  }

  /** Connects to hosts by their addresses: `ssh://db1.test`. */
  static async open(addresses: Readonly<Record<NodeId, string>>): Promise<Machines> {
    const remotes = new Map(Object.entries(addresses).map(([name, url]) => [name, remoteAt(url)]));
    // What is wrong there is said before anything is connected.
    for (const [name, { clients }] of remotes) if (clients !== undefined) placeAt(name, clients);
    const machines = new Machines(remotes, await RemoteHosts.open(remotes, newRemoteRun()));
    try {
      for (const name of machines.names) machines.ports.set(name, await openPorts(machines.hosts.host(name)));
    } catch (error) {
      await machines.close();
      throw error;
    }
    return machines;
  }

  get names(): NodeId[] {
    return [...this.remotes.keys()];
  }

  get lost(): Promise<never> {
    return this.hosts.lost;
  }

  /** The address for connections of the test. */
  placeOf(name: NodeId): Place | undefined {
    const remote = this.remotes.get(name);
    if (remote === undefined) return undefined;
    return remote.clients === undefined
      ? { host: this.hosts.host(name).traits.address }
      : placeAt(name, remote.clients);
  }

  /** A port at which a host listened when the test began, and does not now. */
  async closedPort(name: NodeId): Promise<number | undefined> {
    const before = this.ports.get(name) ?? [];
    const now = before.length === 0 ? [] : await openPorts(this.hosts.host(name));
    return before.find((port) => !now.includes(port));
  }

  can(fault: FaultKind): true | string {
    if (fault.startsWith('members/'))
      return 'Momus did not start these servers, so it does not know how they join';
    if (fault === 'disk/lose-unsynced') return POWERED;
    for (const [name, { url, data, isMachine }] of this.remotes)
      if (fault.startsWith('disk/') && isMachine === true && data === undefined)
        return `${name}: name a folder on the disk that is to be full, as in ${url}?data=/var/lib/etcd`;
    const change = CHANGES[fault];
    if (change === undefined) return this.hosts.can(fault);
    for (const [name, { service }] of this.remotes) {
      const script = service[change];
      if (typeof script !== 'string') return `${name}: ${script.why}`;
    }
    const can = this.hosts.has('service');
    return can === true && change === 'kill' ? this.hosts.has('kill') : can;
  }

  canShape(policy: Partial<LinkPolicy>): true | string {
    return this.hosts.canShape(policy);
  }

  change(name: NodeId, change: ServiceChange): Promise<void> {
    return this.hosts.change(name, change);
  }

  /** Injects a fault of the network, a clock or a disk. */
  inject(fault: MachineFault): Promise<unknown> {
    return this.hosts.inject(forClients(fault), this.folderOf(fault));
  }

  has(name: NodeId): boolean {
    return this.remotes.has(name);
  }

  /** Heals network, clocks and disks. */
  async healAll(): Promise<void> {
    await this.hosts.healAll((node) => this.remotes.get(node)?.data);
  }

  /** Undoes everything, and disconnects. */
  close(): Promise<void> {
    return this.hosts.close();
  }

  private folderOf(fault: Fault): string | undefined {
    return 'node' in fault ? this.remotes.get(fault.node)?.data : undefined;
  }
}

/** The test stands for all clients: to the hosts they have one address. */
function forClients(fault: MachineFault): MachineFault {
  const nameOf = (name: NodeId) => (name === TESTER ? CLIENTS : name);
  const linksOf = (links: readonly Link[]) => links.map(([from, to]): Link => [nameOf(from), nameOf(to)]);
  const grudgeFor = (grudge: Grudge) =>
    Object.fromEntries(Object.entries(grudge).map(([to, from]) => [nameOf(to), from.map(nameOf)]));
  if ('links' in fault && fault.links !== undefined) return { ...fault, links: linksOf(fault.links) };
  if ('grudge' in fault && fault.grudge !== undefined) return { ...fault, grudge: grudgeFor(fault.grudge) };
  return fault;
}
