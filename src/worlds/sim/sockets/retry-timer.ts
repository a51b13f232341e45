import { MILLISECOND, type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { Alarm } from '../event-queue.ts';
import type { PacketTransport } from './packet-transport.ts';

/** The initial and the maximum retransmission timeout, as in Linux. The timeout doubles with each retransmission. */
const MIN_TIMEOUT: Nanos = 200 * MILLISECOND;
const MAX_TIMEOUT: Nanos = 120 * SECOND;

/** Retransmission timer of a connection. */
export class RetryTimer {
  /** Retransmissions since the last acknowledgement. */
  tries = 0;
  /** The time at which the timer was first armed for the oldest unacknowledged segment. */
  since: Nanos = 0;
  private readonly wires: PacketTransport;
  private readonly onTimeout: () => void;
  private alarm: Alarm | null = null;

  constructor(wires: PacketTransport, onTimeout: () => void) {
    this.wires = wires;
    this.onTimeout = onTimeout;
  }

  /** Arms the timer with the backoff for `tries`, unless it is armed. With a nonzero `userTimeout`, it fires by `since + userTimeout`. */
  start(tries = this.tries, userTimeout: Nanos = 0): void {
    const { now } = this.wires;
    if (this.alarm === null && tries === 0) this.since = now;
    const delay = Math.min(
      MIN_TIMEOUT * 2 ** tries,
      MAX_TIMEOUT,
      userTimeout === 0 ? MAX_TIMEOUT : this.since + userTimeout - now,
    );
    this.alarm ??= this.wires.at(now + Math.max(1, delay), () => {
      this.alarm = null;
      this.onTimeout();
    });
  }

  stop(): void {
    if (this.alarm !== null) this.alarm.wake = null;
    this.alarm = null;
  }
}
