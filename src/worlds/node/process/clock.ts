import { monotonicAt, wallAt } from '../../../core/faults/clock.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { FREE_LOOKS } from '../../sim/free-looks.ts';
import type { OwnerClock } from '../bindings/owner.ts';
import type { Kernel } from '../machine/kernel.ts';

/** Time that a look at a clock takes, once it costs anything; two looks at a fine clock always differ by it. */
const LOOK: Nanos = 1_000;

/** Clocks of a process: those of its machine, which may be wrong, and the time that the process has been working. */
export class ProcessClock implements OwnerClock {
  private readonly kernel: Kernel;
  private readonly isRunning: () => boolean;
  private readonly startedAt: Nanos;
  /** True time up to which the process has worked, which may be later than the present event. */
  private reached: Nanos;
  /** Where the fine clock stands, which moves with each look. */
  private fine: Nanos = 0;
  private looks = 0;

  constructor(kernel: Kernel, isRunning: () => boolean) {
    this.kernel = kernel;
    this.isRunning = isRunning;
    this.reached = kernel.now;
    this.startedAt = monotonicAt(kernel.clock, kernel.now);
  }

  monotonic(): Nanos {
    const reached = this.look();
    this.fine =
      this.isRunning() && !this.kernel.semantics.timedLogging ? Math.max(this.fine + LOOK, reached) : reached;
    return monotonicAt(this.kernel.clock, this.fine) - this.startedAt;
  }

  /** Wall clock, ms since 1970. `of`: the machine on whose behalf the code runs. */
  wall(of: Pick<Kernel, 'clock' | 'date'> = this.kernel): number {
    return of.date + wallAt(of.clock, this.look()) / 1e6;
  }

  loopTime(): number {
    return Math.floor((monotonicAt(this.kernel.clock, this.kernel.now) - this.startedAt) / 1e6);
  }

  work(duration: Nanos): void {
    this.reached = Math.max(this.reached, this.kernel.now) + duration;
  }

  /** True time at which the process is done with its present event. */
  get busyUntil(): Nanos {
    return this.reached;
  }

  isFreeLook(): boolean {
    return !this.kernel.semantics.timedLogging && ++this.looks <= FREE_LOOKS;
  }

  /** To be called after each event of the process. */
  endEvent(): void {
    this.looks = 0;
  }

  private look(): Nanos {
    const { now } = this.kernel;
    if (this.isRunning() && !this.isFreeLook()) this.reached += LOOK;
    this.reached = Math.max(this.reached, now);
    return this.reached;
  }
}
