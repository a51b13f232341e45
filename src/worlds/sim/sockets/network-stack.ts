import { SECOND } from '../../../core/world/nanos.ts';
import type { HostNames } from '../names/host-names.ts';
import { Traffic } from '../traffic.ts';
import {
  ANY,
  ANY6,
  type Endpoint,
  isBroadcast,
  isLoopback,
  isMulticast,
  isNearby,
  isVersion6,
  LOOPBACK,
  LOOPBACK6,
} from './address.ts';
import { DatagramSocket } from './datagram-socket.ts';
import { type Receiver, sendDatagram } from './datagrams.ts';
import { type Callee, dial } from './dial.ts';
import type { NetworkError } from './errors.ts';
import { Listener } from './listener.ts';
import type { PacketTransport, Peer } from './packet-transport.ts';
import { type Claim, Ports } from './ports.ts';
import { StreamSocket } from './stream-socket.ts';
import { UnixSockets } from './unix-sockets.ts';

/** A connection to an unassigned address fails after this time, as when ARP gets no reply. */
const ARP_TIMEOUT = 3 * SECOND;

/** Addresses and names of the machines in the network. */
export interface Neighbours {
  at(address: string): NetworkStack | undefined;
  all(): Iterable<NetworkStack>;
  readonly names: HostNames;
}

export interface BindOptions {
  /** Whether a socket at `::` refuses IPv4 (IPV6_V6ONLY). */
  readonly only6?: boolean;
  /** Whether the port may be shared with other sockets that also set this option (SO_REUSEPORT). */
  readonly shared?: boolean;
  /** Whether the port is reserved even while the socket is not listening, as without SO_REUSEADDR. Node.js always sets SO_REUSEADDR. */
  readonly exclusive?: boolean;
}

/**
 * The network stack of one machine: TCP, UDP and Unix sockets. It outlives processes, and a power loss resets it.
 */
export class NetworkStack implements Callee, Receiver {
  readonly name: string;
  readonly number: number;
  readonly address: string;
  /** Further addresses of the machine, which its interface does not list. */
  readonly aliases: string[] = [];
  private readonly power = { isOn: true };
  readonly ports = new Ports<Listener>();
  readonly datagramPorts = new Ports<DatagramSocket>();
  readonly unix: UnixSockets;
  readonly traffic = new Traffic();
  /** The addresses of machines that share no network with this one, and are therefore unreachable. */
  apart: ReadonlySet<string> = new Set();
  /** TCP ports that forward to other machines, like Docker's published ports. */
  published: ReadonlyMap<number, Endpoint> = new Map();
  private readonly wires: PacketTransport;
  readonly neighbours: Neighbours;
  /** The open connections. Outgoing connections map to the claim on their local port. */
  private readonly connections = new Map<StreamSocket, Claim<Listener> | null>();

  constructor(
    wires: PacketTransport,
    neighbours: Neighbours,
    { name, number }: Pick<Peer, 'name' | 'number'>,
    address: string,
  ) {
    this.wires = wires;
    this.neighbours = neighbours;
    this.name = name;
    this.number = number;
    this.address = address;
    this.unix = new UnixSockets();
  }

  /** A view of this stack for another container in the same network namespace. It has its own Unix socket files. */
  shared(): NetworkStack {
    const unix = new UnixSockets(this.unix);
    return Object.create(this, { unix: { value: unix } });
  }

  get powered(): boolean {
    return this.power.isOn;
  }

  /** The host names of the network. */
  get names(): HostNames {
    return this.neighbours.names;
  }

  /** Reserves a TCP port, or any free port for 0, until `unbind` or the end of the connection that uses it. */
  bind(address: string, port: number, options: BindOptions = {}): Claim<Listener> | NetworkError {
    if (!this.has(address)) return 'EADDRNOTAVAIL';
    const { only6 = false, shared = false, exclusive = false } = options;
    const claim = this.ports.claim(
      address,
      port,
      only6,
      (other) => conflicts(other, shared) || (!shared && (exclusive || other.exclusive === true)),
    );
    if (claim !== null && exclusive) claim.exclusive = true;
    return claim ?? 'EADDRINUSE';
  }

  /** Frees a port and closes its listener. */
  unbind(claim: Claim<Listener>): void {
    claim.owner?.close();
    claim.owner = null;
    this.ports.release(claim);
  }

  /** Starts listening on a port. `shares` sets SO_REUSEPORT. */
  listen(claim: Claim<Listener>, backlog: number, shares = false): Listener | NetworkError {
    if (this.ports.overlapping(claim).some((other) => conflicts(other, shares))) return 'EADDRINUSE';
    claim.owner ??= new Listener(backlog, shares);
    return claim.owner;
  }

  /** Starts connecting, from the bound port `claim` if there is one. The socket's `onReady` is then called with `connected` or `broken`. */
  connect(to: Endpoint, claim: Claim<Listener> | null = null): StreamSocket | NetworkError {
    const requested = { address: destinationOf(to.address), port: to.port };
    const forwarded = this.routeTo(requested.address)?.published.get(requested.port);
    const remote = forwarded ?? requested;
    const callee =
      forwarded === undefined ? this.routeTo(requested.address) : this.neighbours.at(forwarded.address);
    if (callee === undefined && !isNearby(remote.address)) return 'ENETUNREACH';
    const source =
      claim !== null && !isWildcard(claim.address) ? claim.address : this.sourceFor(remote.address);
    if (isLoopback(source) && callee !== this) return 'EINVAL';
    const port = claim ?? this.ports.claim(source, 0, false, () => false);
    if (port === null) return 'EADDRNOTAVAIL';
    const socket = new StreamSocket(this.wires, this, { address: source, port: port.port }, remote);
    this.connections.set(socket, port);
    if (callee !== undefined) dial(this.wires, socket, callee);
    else this.wires.at(this.wires.now + ARP_TIMEOUT, () => socket.isOpen && socket.broken('EHOSTUNREACH'));
    return socket;
  }

  /** Starts connecting to the Unix socket at a path. */
  connectUnix(path: string): StreamSocket | NetworkError {
    const listener = this.unix.listenerAt(path);
    if (!(listener instanceof Listener)) return listener;
    const socket = new StreamSocket(this.wires, this, { address: '', port: 0 }, { address: path, port: 0 });
    this.connections.set(socket, null);
    dial(this.wires, socket, this);
    return socket;
  }

  /** Opens a UDP socket. Port 0 selects any free port. */
  openDatagrams(address: string, port: number, options: BindOptions = {}): DatagramSocket | NetworkError {
    if (!this.has(address) && !isMulticast(address)) return 'EADDRNOTAVAIL';
    const { only6 = false, shared = false } = options;
    const claim = this.datagramPorts.claim(address, port, only6, ({ owner }) => !(shared && owner?.shared));
    if (claim === null) return 'EADDRINUSE';
    return new DatagramSocket(this, claim, shared);
  }

  listenerAt({ address, port }: Endpoint, caller = 0): Listener | undefined {
    if (port !== 0) {
      const claims = this.ports.at(address, port);
      // If several listeners share the port (SO_REUSEPORT), the caller's port selects the listener.
      const sharing = claims.filter((claim) => claim.address === claims[0]!.address);
      return sharing[caller % sharing.length]?.owner ?? undefined;
    }
    const listener = this.unix.listenerAt(address);
    return listener instanceof Listener ? listener : undefined;
  }

  answer(listener: Listener, local: Endpoint, remote: Endpoint): StreamSocket {
    const socket = new StreamSocket(this.wires, this, local, remote, listener.take);
    this.connections.set(socket, null);
    return socket;
  }

  forget(socket: StreamSocket): void {
    const claim = this.connections.get(socket);
    this.connections.delete(socket);
    if (claim) this.ports.release(claim);
  }

  send(socket: DatagramSocket, to: Endpoint, bytes: Uint8Array): NetworkError | null {
    const remote = { address: destinationOf(to.address), port: to.port };
    const { claim } = socket;
    const address =
      socket.source ?? (isWildcard(claim.address) ? this.sourceFor(remote.address) : claim.address);
    const from = { socket, host: this, source: { address, port: claim.port } };
    if (isMulticast(remote.address) || isBroadcast(remote.address)) {
      for (const receiver of this.neighbours.all())
        if (
          receiver.address === this.address
            ? socket.loopsMulticast
            : !socket.staysOnHost && !this.apart.has(receiver.address)
        )
          sendDatagram(this.wires, from, receiver, remote, bytes);
      return null;
    }
    const receiver = this.routeTo(remote.address);
    if (receiver === undefined) return isNearby(remote.address) ? null : 'ENETUNREACH';
    sendDatagram(this.wires, from, receiver, remote, bytes);
    this.traffic.noteSend(receiver.name);
    return null;
  }

  release({ claim }: DatagramSocket): void {
    claim.owner = null;
    this.datagramPorts.release(claim);
  }

  /** Drops all sockets without notifying their peers. */
  losePower(): void {
    this.power.isOn = false;
    for (const socket of [...this.connections.keys()]) socket.forget();
    for (const listener of this.ports.clear()) listener.close();
    this.datagramPorts.clear();
    this.unix.closeAll();
  }

  regainPower(): void {
    this.power.isOn = true;
  }

  /** The connections to another machine. */
  *connectionsWith(other: Peer): Iterable<StreamSocket> {
    for (const socket of [...this.connections.keys()])
      if (this.routeTo(socket.remote.address) === other) yield socket;
  }

  /** Whether an address is local or a wildcard. */
  has(address: string): boolean {
    return (
      isWildcard(address) || isLoopback(address) || address === this.address || this.aliases.includes(address)
    );
  }

  private routeTo(address: string): NetworkStack | undefined {
    if (this.has(address)) return this;
    return this.apart.has(address) ? undefined : this.neighbours.at(address);
  }

  /** The source address for packets to `remote`. */
  sourceFor(remote: string): string {
    if (isLoopback(remote)) return isVersion6(remote) ? LOOPBACK6 : LOOPBACK;
    const closer = (best: string, alias: string) =>
      distance(alias, remote) < distance(best, remote) ? alias : best;
    return this.aliases.reduce(closer, this.address);
  }
}

/** The longer the prefix that two IPv4 addresses share, the smaller this number. */
function distance(a: string, b: string): number {
  const other = b.split('.');
  return a.split('.').reduce((sum, byte, i) => 256 * sum + (Number(byte) ^ Number(other[i])), 0);
}

function isWildcard(address: string): boolean {
  return address === ANY || address === ANY6;
}

/** The actual destination for an address. As on Linux, a wildcard address means loopback. */
export function destinationOf(address: string): string {
  if (address === ANY) return LOOPBACK;
  return address === ANY6 ? LOOPBACK6 : address;
}

/** Whether this claim has a listener that prevents another socket from listening on the port. */
function conflicts({ owner }: Claim<Listener>, shares: boolean): boolean {
  return owner !== null && !(shares && owner.shares);
}
