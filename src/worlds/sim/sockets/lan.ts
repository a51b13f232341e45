import type { NodeId } from '../../../core/faults/fault.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { HostNames } from '../names/host-names.ts';
import { serveNames } from '../names/name-server.ts';
import { addressOf } from './address.ts';
import type { NetworkContext, PacketListener, RefusalListener } from './network-context.ts';
import { type Neighbours, NetworkStack } from './network-stack.ts';
import { PacketTransport } from './packet-transport.ts';
import type { StreamSocket } from './stream-socket.ts';

/** The network of all simulated machines, with their names and addresses. */
export class Lan implements Neighbours {
  readonly names: HostNames;
  private readonly wires: PacketTransport;
  private readonly stacks = new Map<string, NetworkStack>();
  private readonly byName = new Map<NodeId, NetworkStack>();
  /** The addresses that machines get when they join. */
  private readonly reserved = new Map<NodeId, readonly string[]>();

  constructor(surroundings: NetworkContext) {
    this.wires = new PacketTransport(surroundings);
    this.names = new HostNames(surroundings.random.fork('names'));
  }

  /** Sets the listener for all packets. */
  set listener(listener: PacketListener | null) {
    this.wires.listener = listener;
  }

  /** Sets the listener for packets that carry data to another machine. */
  set onPayload(listener: PacketTransport['onPayload']) {
    this.wires.onPayload = listener;
  }

  /** Sets the listener for refused connections. */
  set onRefused(listener: RefusalListener) {
    this.wires.onRefused = listener;
  }

  /** Sets the listener for established connections. */
  set onConnection(listener: (client: StreamSocket, server: StreamSocket) => void) {
    this.wires.onConnection = listener as PacketTransport['onConnection'];
  }

  /** Adds a machine. `number` is its index in the link table. */
  join(name: NodeId, number: number): NetworkStack {
    const [address = this.freeAddress(number), ...aliases] = this.reserved.get(name) ?? [];
    const stack = new NetworkStack(this.wires, this, { name, number }, address);
    this.stacks.set(address, stack);
    this.byName.set(name.toLowerCase(), stack);
    this.names.add(name, address);
    this.assign(name, aliases);
    serveNames(stack);
    return stack;
  }

  /** Gives a machine addresses that no other machine has. If it has joined already, they become aliases of its address. */
  assign(name: NodeId, addresses: readonly string[]): void {
    const stack = this.byName.get(name.toLowerCase());
    if (stack === undefined) return void this.reserved.set(name, addresses);
    for (const address of addresses) {
      stack.aliases.push(address);
      this.stacks.set(address, stack);
    }
  }

  private freeAddress(number: number): string {
    const address = addressOf(number);
    const isTaken = this.stacks.has(address) || [...this.reserved.values()].flat().includes(address);
    return isTaken ? this.freeAddress(number + 1) : address;
  }

  at(address: string): NetworkStack | undefined {
    return this.stacks.get(address);
  }

  all(): Iterable<NetworkStack> {
    return new Set(this.stacks.values());
  }

  /** Resets every connection between two machines at both ends, as when a proxy restarts or a phone changes its network. */
  reset(a: NodeId, b: NodeId): void {
    const [first, second] = [this.byName.get(a.toLowerCase()), this.byName.get(b.toLowerCase())];
    if (first === undefined || second === undefined || first === second) return;
    for (const socket of first.connectionsWith(second)) resetIfConnected(socket);
    for (const socket of second.connectionsWith(first)) resetIfConnected(socket);
  }

  /** Makes the segments in flight between two machines arrive no later than `by`, after their link has become healthy. */
  hasten(from: NodeId, to: NodeId, by: Nanos): void {
    const [sender, receiver] = [this.byName.get(from.toLowerCase()), this.byName.get(to.toLowerCase())];
    if (sender === undefined || receiver === undefined) return;
    for (const socket of receiver.connectionsWith(sender)) socket.hasten(by);
  }
}

/** Resets an established connection. A handshake in progress is not affected. */
function resetIfConnected(socket: StreamSocket): void {
  if (socket.isConnected) socket.broken('ECONNRESET');
}
