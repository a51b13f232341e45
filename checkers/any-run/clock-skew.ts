import type { Nanos, Op } from '../../histories/op.ts';
import { explains } from '../../src/core/faults/kinds.ts';

/** The fields of a clock fault. */
interface ClockFault {
  readonly node?: string;
  readonly by?: Nanos;
  readonly ppm?: number;
}

/** Measures how far the wall clocks of a run have been apart, from each other and from the true time. */
export class ClockSkew {
  private readonly clocks = new Map<string | undefined, { offset: Nanos; ppm: number }>();
  private earliest: Nanos = 0;
  private latest: Nanos = 0;
  private updatedAt: Nanos = 0;

  /** A deadline that was set by the fastest clock and is read by the slowest is late by this much. */
  get spread(): Nanos {
    return Math.ceil(this.latest - this.earliest);
  }

  /** Receives the invocation of each fault and repair that took effect. */
  observe({ f, value, time }: Op): void {
    const { node, by = 0, ppm } = (value ?? {}) as ClockFault;
    for (const clock of this.clocks.values()) this.shift(clock, ((time - this.updatedAt) * clock.ppm) / 1e6);
    this.updatedAt = time;
    if (f === 'heal') this.clocks.clear();
    else if (f === 'clock/reset') this.clocks.delete(node);
    else if (explains(f, 'late-timers') || ppm !== undefined) {
      const clock = this.clocks.get(node) ?? { offset: 0, ppm: 0 };
      this.clocks.set(node, clock);
      clock.ppm = ppm ?? clock.ppm;
      this.shift(clock, by);
    }
  }

  private shift(clock: { offset: Nanos }, by: Nanos): void {
    clock.offset += by;
    this.earliest = Math.min(this.earliest, clock.offset);
    this.latest = Math.max(this.latest, clock.offset);
  }
}
