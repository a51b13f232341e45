import { MILLISECOND, type Nanos, SECOND } from '../../../core/world/nanos.ts';

/** Maximum drift of a healthy oscillator, in ppm (Corbett et al. 2012, section 3; NTP allows 500, and 15 is typical). */
export const DRIFT_PPM = 200;

/** The slew rate, in ppm (Mills 2010; the limit of Unix kernels). */
export const SLEW_PPM = 500;

/** Offsets of at least this size are stepped instead of slewed (STEPT in RFC 5905, section 11.3, which uses 128 ms). */
export const STEP: Nanos = 125 * MILLISECOND;

/** The client gives up on an offset larger than this (RFC 5905, section 11.3: PANICT). */
export const PANIC: Nanos = 1000 * SECOND;
