import type { Nanos } from '../../../core/world/nanos.ts';
import { SLEW_PPM } from './constants.ts';

/** A time-of-day clock: a free-running oscillator plus corrections. It is monotonic between steps. */
export class DisciplinedClock {
  /** The number of steps so far. */
  steps = 0;
  private readonly oscillator: () => Nanos;
  /** The clock's reading at oscillator time `since`. `offset` is the amount to slew from then on. */
  private time: Nanos;
  private since: Nanos;
  private offset: Nanos = 0;

  constructor(oscillator: () => Nanos, time: Nanos) {
    this.oscillator = oscillator;
    this.since = oscillator();
    this.time = time;
  }

  read(): Nanos {
    return this.time + (this.oscillator() - this.since) + this.slewed();
  }

  /** The offset that remains to be slewed, in ns. Positive if the clock is behind. */
  remaining(): Nanos {
    return this.offset - this.slewed();
  }

  /** Runs the clock SLEW_PPM faster or slower until the offset is corrected. */
  slew(offset: Nanos): void {
    this.rebase();
    this.offset = offset;
  }

  /** Corrects the offset immediately. The clock may jump back. */
  step(offset: Nanos): void {
    this.rebase();
    this.time += offset;
    this.offset = 0;
    this.steps++;
  }

  private slewed(): Nanos {
    const maxSlew = Math.floor(((this.oscillator() - this.since) * SLEW_PPM) / 1e6);
    return this.offset > 0 ? Math.min(maxSlew, this.offset) : Math.max(-maxSlew, this.offset);
  }

  private rebase(): void {
    this.time = this.read();
    this.since = this.oscillator();
  }
}
