import type { NodeId } from '../../../core/faults/fault.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { isLoopback, LOOPBACK, LOOPBACK6 } from '../sockets/address.ts';

/** Maps a name to hosts, optionally for some machines only. */
export interface NameMapping {
  readonly hosts: readonly NodeId[];
  /** The machines that see this mapping. Default: all. */
  readonly knownTo?: readonly NodeId[];
  /** The machines that do not see it. */
  readonly unknownTo?: readonly NodeId[];
}

interface NamedHost {
  readonly name: NodeId;
  readonly address: string;
}

/** The loopback name and its addresses, in order of preference. */
const LOCALHOST = 'localhost';
const LOOPBACKS = [LOOPBACK, LOOPBACK6];

/** Normalizes a name: DNS names are case-insensitive and may end with a dot. */
function normalized(name: string): string {
  return name.toLowerCase().replace(/\.$/, '');
}

/**
 * The host names of a network: the single source for simulated programs, each machine's DNS server and `/etc/hosts`. By default every machine can
 * resolve the name of every other machine, which `define` can override.
 */
export class HostNames {
  private readonly hosts = new Map<string, NamedHost>();
  private readonly byAddress = new Map<string, NamedHost>();
  private readonly mappings = new Map<string, readonly NameMapping[]>();
  private readonly random: RandomStream;

  constructor(random: RandomStream) {
    this.random = random;
  }

  /** Adds a machine. */
  add(name: NodeId, address: string): void {
    const host = { name, address };
    this.hosts.set(normalized(name), host);
    this.byAddress.set(address, host);
    if (!this.mappings.has(normalized(name))) this.define(name, [{ hosts: [name] }]);
  }

  /** Replaces the mappings of a name. A machine that sees several mappings gets the hosts of all of them. */
  define(name: string, mappings: readonly NameMapping[]): void {
    this.mappings.set(normalized(name), mappings);
  }

  /** Resolves a name for the machine `requester`. The addresses are shuffled at each lookup. An unknown name gives an empty list. */
  lookup(name: string, requester: NodeId): readonly string[] {
    if (isLocal(name)) return LOOPBACKS;
    const addresses = this.hostsOf(name, requester).map(({ address }) => address);
    return addresses.length > 1 ? this.random.shuffle(addresses) : addresses;
  }

  /** The names of the hosts that a name resolves to. */
  targets(name: string, requester: NodeId): readonly string[] {
    return isLocal(name) ? [LOCALHOST] : this.hostsOf(name, requester).map((host) => host.name);
  }

  /** Reverse lookup of an address. */
  nameOf(address: string, requester: NodeId): string | undefined {
    if (isLoopback(address)) return LOCALHOST;
    const host = this.byAddress.get(address);
    return host && (host.name === requester || this.hostsOf(host.name, requester).includes(host))
      ? host.name
      : undefined;
  }

  /** A machine's `/etc/hosts`: localhost, and each name that resolves to exactly one host. */
  hostsFile(requester: NodeId): string {
    const lines = [`127.0.0.1 ${LOCALHOST}`, `::1 ${LOCALHOST}`];
    for (const [key] of this.mappings) {
      const [host, ...others] = this.hostsOf(key, requester);
      if (host !== undefined && others.length === 0)
        lines.push(`${host.address} ${normalized(host.name) === key ? host.name : key}`);
    }
    return `${lines.join('\n')}\n`;
  }

  private hostsOf(name: string, requester: NodeId): readonly NamedHost[] {
    const visible = (this.mappings.get(normalized(name)) ?? []).filter(
      ({ knownTo, unknownTo }) => (knownTo?.includes(requester) ?? true) && !unknownTo?.includes(requester),
    );
    const hosts = visible.flatMap((mapping) => mapping.hosts).map((host) => this.hosts.get(normalized(host)));
    return [...new Set(hosts)].filter((host) => host !== undefined);
  }
}

function isLocal(name: string): boolean {
  return /(^|\.)localhost$/.test(normalized(name));
}
