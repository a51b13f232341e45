import type { Fault } from '../../../../src/core/faults/fault.ts';
import type { Nanos } from '../../../../src/core/world/nanos.ts';
import { randomOf } from '../../../../src/core/world/random.ts';
import type { Alarm } from '../../../../src/worlds/sim/event-queue.ts';
import { EventQueue } from '../../../../src/worlds/sim/event-queue.ts';
import { Network } from '../../../../src/worlds/sim/network.ts';
import { singleStreamSource } from '../../../../src/worlds/sim/random-source.ts';
import { Lan } from '../../../../src/worlds/sim/sockets/lan.ts';
import type { NetworkStack } from '../../../../src/worlds/sim/sockets/network-stack.ts';
import type { StreamSocket } from '../../../../src/worlds/sim/sockets/stream-socket.ts';

/** Three machines `a`, `b`, `c` on a network, and time that passes when the test says so. */
export class ToyLan {
  now: Nanos = 0;
  events = 0;
  readonly random;
  readonly network: Network;
  readonly lan: Lan;
  readonly a: NetworkStack;
  readonly b: NetworkStack;
  readonly c: NetworkStack;
  private readonly queue = new EventQueue();

  constructor(seed: string | number = 1) {
    this.random = randomOf(seed);
    this.network = new Network(['a', 'b', 'c'], singleStreamSource(this.random.fork('network')));
    this.lan = new Lan(this);
    [this.a, this.b, this.c] = ['a', 'b', 'c'].map((name, i) => this.lan.join(name, i)) as [
      NetworkStack,
      NetworkStack,
      NetworkStack,
    ];
  }

  at(time: Nanos, act: () => void): Alarm {
    const alarm: Alarm = { wake: act };
    this.queue.push(time, 0, 0, 0, alarm);
    return alarm;
  }

  /** Lets so much time pass (ns). */
  pass(time: Nanos): void {
    const end = this.now + time;
    this.at(end, () => {});
    while (this.now < end || this.queue.size > 0) {
      if (!this.queue.pop()) break;
      if (this.queue.time > end) {
        this.queue.push(this.queue.time, 0, 0, 0, this.queue.payload);
        break;
      }
      this.now = this.queue.time;
      const { wake } = this.queue.payload as Alarm;
      if (wake === null) continue;
      this.events++;
      wake();
    }
    this.now = end;
  }

  inject(...faults: readonly Fault[]): void {
    for (const fault of faults) {
      if (fault.kind === 'network/cut') this.network.cut(fault.grudge, fault.mode);
      else if (fault.kind === 'network/heal') this.network.heal(fault.grudge);
      else if (fault.kind === 'network/shape') this.network.shape(fault.links, fault.policy);
      else throw new Error(`no ${fault.kind} here`);
    }
  }
}

/** A program at one end: it reads all that comes, at once, unless told not to. */
export class Reader {
  readonly socket: StreamSocket;
  /** What happened, in order; data that came in several reads stands there once for each. */
  readonly events: string[] = [];
  readonly reads: Uint8Array[] = [];
  reading = true;

  constructor(socket: StreamSocket) {
    this.socket = socket;
    socket.onReady = (what) => {
      if (what === 'connected' || what === 'writable') this.events.push(what);
      else this.read();
    };
    this.read();
  }

  get text(): string {
    return Buffer.concat(this.reads).toString('latin1');
  }

  read(): void {
    while (this.reading) {
      const got = this.socket.read(65_536);
      if (got === 'EAGAIN') return;
      if (got instanceof Uint8Array) {
        this.reads.push(got);
        continue;
      }
      this.events.push(got);
      this.reading = false;
    }
  }

  write(text: string): unknown {
    return this.socket.write(Buffer.from(text, 'latin1'));
  }
}

/** `to` listens at port 80, and `from` connects to it: both ends, as soon as they know of each other. */
export function connected(
  toy: ToyLan,
  from: NetworkStack = toy.a,
  to: NetworkStack = toy.b,
): { client: Reader; server: Reader } {
  const claim = to.bind('::', 80);
  if (typeof claim === 'string') throw new Error(claim);
  const listener = to.listen(claim, 511);
  if (typeof listener === 'string') throw new Error(listener);
  const socket = from.connect({ address: to.address, port: 80 });
  if (typeof socket === 'string') throw new Error(socket);
  const client = new Reader(socket);
  let accepted: StreamSocket | null = null;
  for (let i = 0; i < 1000 && (accepted = listener.accept()) === null; i++) toy.pass(1_000_000);
  if (accepted === null) throw new Error('nobody was accepted');
  return { client, server: new Reader(accepted) };
}
