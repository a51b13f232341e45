import type { NodeId } from '../../../core/faults/fault.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { HostNames } from '../names/host-names.ts';
import { serveNames } from '../names/name-server.ts';
import { addressOf } from './address.ts';
import { type Neighbours, NetworkStack } from './network-stack.ts';
import type { StreamSocket } from './stream-socket.ts';
import type { PacketListener, RefusalListener, Surroundings } from './surroundings.ts';
import { Wires } from './wires.ts';

/** Network of all simulated machines, with their names and addresses. */
export class Lan implements Neighbours {
  readonly names: HostNames;
  private readonly wires: Wires;
  private readonly stacks = new Map<string, NetworkStack>();
  private readonly byName = new Map<NodeId, NetworkStack>();

  constructor(surroundings: Surroundings) {
    this.wires = new Wires(surroundings);
    this.names = new HostNames(surroundings.random.fork('names'));
  }

  /** Called with every packet from now on. */
  set listener(listener: PacketListener | null) {
    this.wires.listener = listener;
  }

  /** Called with every refused connection from now on. */
  set onRefused(listener: RefusalListener) {
    this.wires.onRefused = listener;
  }

  /** Adds a machine, by its name and its number in the table of links. */
  join(name: NodeId, number: number): NetworkStack {
    const stack = new NetworkStack(this.wires, this, { name, number }, addressOf(number));
    this.stacks.set(stack.address, stack);
    this.byName.set(name.toLowerCase(), stack);
    this.names.add(name, stack.address);
    serveNames(stack);
    return stack;
  }

  at(address: string): NetworkStack | undefined {
    return this.stacks.get(address);
  }

  all(): Iterable<NetworkStack> {
    return this.stacks.values();
  }

  /** Resets every connection between two machines at both ends, as when a proxy restarts or a phone changes its network. */
  reset(a: NodeId, b: NodeId): void {
    const [one, other] = [this.byName.get(a.toLowerCase()), this.byName.get(b.toLowerCase())];
    if (one === undefined || other === undefined || one === other) return;
    for (const socket of one.connectionsWith(other)) breakOff(socket);
    for (const socket of other.connectionsWith(one)) breakOff(socket);
  }

  /** Makes segments under way between two machines arrive at `by` at the latest, after their link became healthy. */
  hasten(from: NodeId, to: NodeId, by: Nanos): void {
    const [sender, receiver] = [this.byName.get(from.toLowerCase()), this.byName.get(to.toLowerCase())];
    if (sender === undefined || receiver === undefined) return;
    for (const socket of receiver.connectionsWith(sender)) socket.hasten(by);
  }
}

/** Resets an established connection. One that is still being opened goes on. */
function breakOff(socket: StreamSocket): void {
  if (socket.isConnected) socket.broken('ECONNRESET');
}
