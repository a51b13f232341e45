import { type ClockState, monotonicAt, trueDuration, wallAt } from '../../../../core/faults/clock.ts';
import { type Nanos, SECOND } from '../../../../core/world/nanos.ts';
import type { SharedPage } from '../../trace/clock-page.ts';

/** How long a machine has been up when a run begins: not 0, which some programs take for no time at all. */
const UPTIME: Nanos = 10_000 * SECOND;

/** Clocks that show the time of day (time.h): REALTIME, REALTIME_COARSE, REALTIME_ALARM, TAI. */
const WALL_CLOCKS = [0, 5, 8, 11];

/** A moment by a clock of the machine, ns. */
export interface Deadline {
  readonly clock: 'monotonic' | 'wall';
  readonly at: Nanos;
}

/** The clocks of a machine as its programs see them. */
export class MachineClock {
  state: ClockState;
  private readonly page: SharedPage;
  /** The date at which the wall clock is at 0, s since 1970. */
  private readonly date: number;
  private ahead = Number.NaN;

  constructor(state: ClockState, date: number, page: SharedPage) {
    this.state = state;
    this.date = date;
    this.page = page;
  }

  /** Puts the time into the memory that programs read; gives what the monotonic clock shows there. It never goes back. */
  show(now: Nanos): Nanos {
    const monotonic = monotonicAt(this.state, now);
    const ahead = wallAt(this.state, now) - monotonic;
    if (ahead !== this.ahead) {
      this.ahead = ahead;
      this.page.ahead = BigInt(this.date) * 1_000_000_000n + BigInt(ahead - UPTIME);
    }
    const shown = Math.max(UPTIME + monotonic, this.page.monotonic);
    this.page.monotonic = shown;
    return shown;
  }

  /** The time of a clock, as a `struct timespec`. */
  read(clock: number, now: Nanos): Buffer {
    const monotonic = this.show(now);
    const time = WALL_CLOCKS.includes(clock) ? monotonic - UPTIME + this.ahead : monotonic;
    return timespec(Math.floor(time / SECOND) + (WALL_CLOCKS.includes(clock) ? this.date : 0), time % SECOND);
  }

  /** So long from now. */
  after(delay: Nanos, now: Nanos): Deadline {
    return { clock: 'monotonic', at: monotonicAt(this.state, now) + delay };
  }

  /** When a clock shows a time, given as a `struct timespec`. */
  when(clock: number, time: Buffer): Deadline {
    const seconds = Number(time.readBigInt64LE(0));
    const nanos = Number(time.readBigInt64LE(8));
    if (WALL_CLOCKS.includes(clock)) return { clock: 'wall', at: (seconds - this.date) * SECOND + nanos };
    return { clock: 'monotonic', at: seconds * SECOND + nanos - UPTIME };
  }

  /** How long until then by true time; 0 when it is over. */
  trueTimeUntil({ clock, at }: Deadline, now: Nanos): Nanos {
    const shown = clock === 'wall' ? wallAt(this.state, now) : monotonicAt(this.state, now);
    return trueDuration(this.state, Math.max(0, at - shown));
  }
}

export function timespec(seconds: number, nanos: number): Buffer {
  const bytes = Buffer.alloc(16);
  bytes.writeBigInt64LE(BigInt(seconds), 0);
  bytes.writeBigInt64LE(BigInt(nanos), 8);
  return bytes;
}

/** A time in ns as a `struct timespec`, or with microseconds as a `struct timeval`. */
export function timespecOf(time: Nanos, unit: 1 | 1_000 = 1): Buffer {
  return timespec(Math.floor(time / SECOND), Math.floor((time % SECOND) / unit));
}

/** Whether a `struct timespec` or `timeval` is valid. `parts`: how many units of its second word make a second. */
export function isTime(time: Buffer, parts = 1e9): boolean {
  if (time.length < 16) return false;
  const [seconds, rest] = [time.readBigInt64LE(0), time.readBigInt64LE(8)];
  return seconds >= 0n && rest >= 0n && rest < BigInt(parts);
}

/** A `struct timespec`, or with microseconds a `struct timeval`, in ns. */
export function durationOf(time: Buffer, unit: 1 | 1_000 = 1): Nanos {
  return Number(time.readBigInt64LE(0)) * SECOND + Number(time.readBigInt64LE(8)) * unit;
}
