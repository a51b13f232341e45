import type { Nanos } from '../../histories/op.ts';

/** How clocks are allowed to behave. */
export interface ClockRules {
  /** How much faster or slower than true time a clock may go while it is not stepped, parts in a million. */
  readonly ratePpm: number;
  /** How much faster or slower elapsed time may be measured. */
  readonly driftPpm: number;
  /** The least offset that may be stepped away, ns. */
  readonly step: Nanos;
}

/**
 * NTP's limits: 200 ppm of oscillator drift, 500 ppm of slew, and steps only for offsets of at least 125 ms.
 */
export const NTP_RULES: ClockRules = { ratePpm: 700, driftPpm: 200, step: 125_000_000 };
