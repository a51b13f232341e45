import type { Nanos } from '../../../core/world/nanos.ts';
import { DRIFT_PPM, SLEW_PPM } from './constants.ts';
import type { TimeResponse } from './messages.ts';

/** The offset and error bound measured by one exchange with the server. */
export interface Sample {
  /** How far the client is behind the server. */
  readonly offset: Nanos;
  /** The maximum error of `offset`, relative to true time. */
  readonly error: Nanos;
}

/**
 * Computes a sample from the four timestamps (RFC 5905, section 8; Mills 1991): the client sends at t1, the server
 * receives at t2 and responds at t3, and the client receives at t4.
 */
export function sampleOf(response: TimeResponse, t4: Nanos, bugs: ReadonlySet<string>): Sample {
  const { t1, t2, t3 } = response;
  const offset = Math.round((t2 - t1 + (t3 - t4)) / 2);
  const delay = t4 - t1 - (t3 - t2);
  // In the worst case the whole delay was in one direction, and the offset is wrong by half the delay.
  const asymmetry = bugs.has('asymmetry-ignored') ? 0 : Math.ceil(delay / 2);
  const drift = Math.ceil((delay * (DRIFT_PPM + SLEW_PPM)) / 1e6);
  return { offset, error: response.error + asymmetry + drift };
}
