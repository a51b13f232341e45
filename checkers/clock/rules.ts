import type { Nanos } from '../../histories/op.ts';

/** How clocks are allowed to behave. */
export interface ClockRules {
  /** Maximum rate error of a clock between steps, in parts per million. */
  readonly ratePpm: number;
  /** Maximum rate error of measured durations, in parts per million. */
  readonly driftPpm: number;
  /** Smallest offset that may be corrected by a step, in ns. */
  readonly step: Nanos;
}

/**
 * NTP's limits: 200 ppm of oscillator drift, 500 ppm of slew, and steps only for offsets of at least 125 ms.
 */
export const NTP_RULES: ClockRules = { ratePpm: 700, driftPpm: 200, step: 125_000_000 };
