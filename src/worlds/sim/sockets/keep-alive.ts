import type { Nanos } from '../../../core/world/nanos.ts';
import type { Alarm } from '../event-queue.ts';
import type { NetworkError } from './errors.ts';
import type { PacketTransport } from './packet-transport.ts';
import type { ProbeResult } from './probe.ts';

/** The settings of TCP keep-alive (tcp(7)). */
export interface KeepAliveOptions {
  /** The idle time before the first probe. */
  readonly idle: Nanos;
  /** Time between unanswered probes (ns). */
  readonly interval: Nanos;
  /** Unanswered probes after which the connection is broken. */
  readonly count: number;
}

interface KeepAliveSocket {
  /** The arrival time of the peer's last segment. */
  readonly lastReceived: Nanos;
  probe(): ProbeResult;
  broken(error: NetworkError): void;
}

/** TCP keep-alive, which detects that the peer of an idle connection is gone. */
export class KeepAlive {
  private readonly wires: PacketTransport;
  private readonly socket: KeepAliveSocket;
  private readonly options: KeepAliveOptions;
  private alarm: Alarm;
  private lastAck: Nanos;
  private unanswered = 0;

  constructor(wires: PacketTransport, socket: KeepAliveSocket, options: KeepAliveOptions) {
    this.wires = wires;
    this.socket = socket;
    this.options = options;
    this.lastAck = wires.now;
    this.alarm = wires.at(wires.now + options.idle, this.onTimer);
  }

  stop(): void {
    this.alarm.wake = null;
  }

  private readonly onTimer = (): void => {
    const { wires, socket, options } = this;
    const { now } = wires;
    const lastActivity = Math.max(this.lastAck, socket.lastReceived);
    if (this.unanswered === 0 && now < lastActivity + options.idle) {
      this.alarm = wires.at(lastActivity + options.idle, this.onTimer);
      return;
    }
    if (this.unanswered >= options.count) {
      socket.broken('ETIMEDOUT');
      return;
    }
    const result = socket.probe();
    if (result === 'unknown') {
      socket.broken('ECONNRESET');
      return;
    }
    if (result === 'alive') {
      this.lastAck = now;
      this.unanswered = 0;
    } else this.unanswered++;
    this.alarm = wires.at(now + (result === 'alive' ? options.idle : options.interval), this.onTimer);
  };
}
