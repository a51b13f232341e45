import { monotonicAt, wallAt } from '../../../core/faults/clock.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { MAX_FREE_CALLS } from '../../sim/free-calls.ts';
import type { OwnerClock } from '../bindings/owner.ts';
import type { Kernel } from '../machine/kernel.ts';

/**
 * Virtual cost of a clock read once the event's free reads are used up. It is also the minimum difference between two
 * high-resolution reads.
 */
const READ_COST: Nanos = 1_000;

/**
 * A process's clocks: its machine's possibly skewed clocks, advanced by the time that the process has spent working.
 */
export class ProcessClock implements OwnerClock {
  private readonly kernel: Kernel;
  private readonly isRunning: () => boolean;
  private readonly startedAt: Nanos;
  /** The simulator time up to which the process has worked. It may be later than the current event. */
  private workedUntil: Nanos;
  /** The last high-resolution reading, which advances with every read. */
  private lastHighRes: Nanos = 0;
  private reads = 0;

  constructor(kernel: Kernel, isRunning: () => boolean) {
    this.kernel = kernel;
    this.isRunning = isRunning;
    this.workedUntil = kernel.now;
    this.startedAt = monotonicAt(kernel.clock, kernel.now);
  }

  monotonic(): Nanos {
    const time = this.read();
    this.lastHighRes = this.isRunning() ? Math.max(this.lastHighRes + READ_COST, time) : time;
    return monotonicAt(this.kernel.clock, this.lastHighRes) - this.startedAt;
  }

  /** Returns the wall clock in ms since the epoch. `machine` is the machine on whose behalf the code runs. */
  wall(machine: Pick<Kernel, 'clock' | 'date'> = this.kernel): number {
    return machine.date + wallAt(machine.clock, this.read()) / 1e6;
  }

  loopTime(): number {
    return Math.floor((monotonicAt(this.kernel.clock, this.kernel.now) - this.startedAt) / 1e6);
  }

  work(duration: Nanos): void {
    this.workedUntil = Math.max(this.workedUntil, this.kernel.now) + duration;
  }

  /** The simulator time at which the process finishes its current event. */
  get busyUntil(): Nanos {
    return this.workedUntil;
  }

  isFreeCall(): boolean {
    return ++this.reads <= MAX_FREE_CALLS;
  }

  /** Call after each event of the process. */
  endEvent(): void {
    this.reads = 0;
  }

  private read(): Nanos {
    const { now } = this.kernel;
    if (this.isRunning() && !this.isFreeCall()) this.workedUntil += READ_COST;
    this.workedUntil = Math.max(this.workedUntil, now);
    return this.workedUntil;
  }
}
