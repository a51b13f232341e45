import type { NodeId } from '../../../core/faults/fault.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { isLoopback, LOOPBACK, LOOPBACK6 } from '../sockets/address.ts';

/** Machines for which a name stands. */
export interface Meaning {
  readonly hosts: readonly NodeId[];
  /** Machines that know the name in this meaning; absent: all. */
  readonly knownTo?: readonly NodeId[];
  /** Machines that don't know it. */
  readonly unknownTo?: readonly NodeId[];
}

interface NamedHost {
  readonly name: NodeId;
  readonly address: string;
}

/** The only name of a machine for itself, with its addresses; the preferred one first. */
const LOCALHOST = 'localhost';
const LOOPBACKS = [LOOPBACK6, LOOPBACK];

/** Form in which names are compared: they have no case, and may end with a dot. */
function plain(name: string): string {
  return name.toLowerCase().replace(/\.$/, '');
}

/**
 * The names of a network. Simulated programs, the name server of each machine and `/etc/hosts` all take them from here. Each machine is known by its own name to all
 * others, until `define` says something else.
 */
export class HostNames {
  private readonly hosts = new Map<string, NamedHost>();
  private readonly byAddress = new Map<string, NamedHost>();
  private readonly meanings = new Map<string, readonly Meaning[]>();
  private readonly random: RandomStream;

  constructor(random: RandomStream) {
    this.random = random;
  }

  /** Adds a machine. */
  add(name: NodeId, address: string): void {
    const host = { name, address };
    this.hosts.set(plain(name), host);
    this.byAddress.set(address, host);
    if (!this.meanings.has(plain(name))) this.define(name, [{ hosts: [name] }]);
  }

  /** Says for which machines a name stands from now on. A machine that knows several meanings gets them all. */
  define(name: string, meanings: readonly Meaning[]): void {
    this.meanings.set(plain(name), meanings);
  }

  /** Addresses of a name for the machine that asks; none if it doesn't know the name. Those of several machines come in another order each time. */
  lookup(name: string, asker: NodeId): readonly string[] {
    if (isLocal(name)) return LOOPBACKS;
    const addresses = this.hostsOf(name, asker).map(({ address }) => address);
    return addresses.length > 1 ? this.random.shuffle(addresses) : addresses;
  }

  /** Names of the machines for which a name stands. */
  targets(name: string, asker: NodeId): readonly string[] {
    return isLocal(name) ? [LOCALHOST] : this.hostsOf(name, asker).map((host) => host.name);
  }

  /** Name of the machine with this address. */
  nameOf(address: string, asker: NodeId): string | undefined {
    if (isLoopback(address)) return LOCALHOST;
    const host = this.byAddress.get(address);
    return host && (host.name === asker || this.hostsOf(host.name, asker).includes(host))
      ? host.name
      : undefined;
  }

  /** The text of `/etc/hosts` on a machine: itself, and each name that stands for one other machine. */
  hostsFile(asker: NodeId): string {
    const lines = [`127.0.0.1 ${LOCALHOST}`, `::1 ${LOCALHOST}`];
    for (const [key] of this.meanings) {
      const [host, ...others] = this.hostsOf(key, asker);
      if (host !== undefined && others.length === 0)
        lines.push(`${host.address} ${plain(host.name) === key ? host.name : key}`);
    }
    return `${lines.join('\n')}\n`;
  }

  private hostsOf(name: string, asker: NodeId): readonly NamedHost[] {
    const known = (this.meanings.get(plain(name)) ?? []).filter(
      ({ knownTo, unknownTo }) => (knownTo?.includes(asker) ?? true) && !unknownTo?.includes(asker),
    );
    const hosts = known.flatMap((meaning) => meaning.hosts).map((host) => this.hosts.get(plain(host)));
    return [...new Set(hosts)].filter((host) => host !== undefined);
  }
}

function isLocal(name: string): boolean {
  return /(^|\.)localhost$/.test(plain(name));
}
