import { MILLISECOND, type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { Alarm } from '../event-queue.ts';
import type { Wires } from './wires.ts';

/** Time until the first retransmission; it doubles with each one, up to the longest (Linux). */
const FIRST: Nanos = 200 * MILLISECOND;
const LONGEST: Nanos = 120 * SECOND;

/** Retransmission timer of a connection. */
export class RetryTimer {
  /** Retransmissions since the last acknowledgement. */
  tries = 0;
  /** Time of the first segment that is not acknowledged. */
  since: Nanos = 0;
  private readonly wires: Wires;
  private readonly act: () => void;
  private alarm: Alarm | null = null;

  constructor(wires: Wires, act: () => void) {
    this.wires = wires;
    this.act = act;
  }

  /** Starts it with the delay for so many tries, unless it runs. If `patience` isn't 0, it goes off at the latest that long after `since`. */
  start(tries = this.tries, patience: Nanos = 0): void {
    const { now } = this.wires;
    if (this.alarm === null && tries === 0) this.since = now;
    const delay = Math.min(
      FIRST * 2 ** tries,
      LONGEST,
      patience === 0 ? LONGEST : this.since + patience - now,
    );
    this.alarm ??= this.wires.at(now + Math.max(1, delay), () => {
      this.alarm = null;
      this.act();
    });
  }

  stop(): void {
    if (this.alarm !== null) this.alarm.wake = null;
    this.alarm = null;
  }
}
