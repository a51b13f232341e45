import type { Nanos } from '../../../core/world/nanos.ts';
import type { Alarm } from '../event-queue.ts';
import type { NetworkError } from './errors.ts';
import type { Sign } from './probe.ts';
import type { Wires } from './wires.ts';

/** The settings of TCP keep-alive (tcp(7)). */
export interface KeepAliveOptions {
  /** The idle time before the first probe. */
  readonly idle: Nanos;
  /** Time between unanswered probes (ns). */
  readonly interval: Nanos;
  /** Unanswered probes after which the connection is broken. */
  readonly count: number;
}

interface Watched {
  /** The arrival time of the peer's last segment. */
  readonly lastReceived: Nanos;
  probe(): Sign;
  broken(error: NetworkError): void;
}

/** TCP keep-alive, which detects that the peer of an idle connection is gone. */
export class KeepAlive {
  private readonly wires: Wires;
  private readonly socket: Watched;
  private readonly options: KeepAliveOptions;
  private alarm: Alarm;
  private lastAnswer: Nanos;
  private unanswered = 0;

  constructor(wires: Wires, socket: Watched, options: KeepAliveOptions) {
    this.wires = wires;
    this.socket = socket;
    this.options = options;
    this.lastAnswer = wires.now;
    this.alarm = wires.at(wires.now + options.idle, this.onTimer);
  }

  stop(): void {
    this.alarm.wake = null;
  }

  private readonly onTimer = (): void => {
    const { wires, socket, options } = this;
    const { now } = wires;
    const lastActivity = Math.max(this.lastAnswer, socket.lastReceived);
    if (this.unanswered === 0 && now < lastActivity + options.idle) {
      this.alarm = wires.at(lastActivity + options.idle, this.onTimer);
      return;
    }
    if (this.unanswered >= options.count) {
      socket.broken('ETIMEDOUT');
      return;
    }
    const answer = socket.probe();
    if (answer === 'unknown') {
      socket.broken('ECONNRESET');
      return;
    }
    if (answer === 'alive') {
      this.lastAnswer = now;
      this.unanswered = 0;
    } else this.unanswered++;
    this.alarm = wires.at(now + (answer === 'alive' ? options.idle : options.interval), this.onTimer);
  };
}
