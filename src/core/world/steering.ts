import type { Branch } from './random.ts';

/**
 * How a search steers one run in virtual time: when the faults of its nemeses come, and where its chance changes. Nemeses still decide what each
 * fault is, so the run keeps within their model. Plain data, and part of the spec, so the run replays by itself.
 */
export interface Steering {
  /** Divisor of the time that nemeses wait while no fault is under way. */
  readonly haste: number;
  /** Factor of the time that they wait while one is. */
  readonly stretch: number;
  /** Whether strengths that nemeses draw lean to the greatest that they allow. */
  readonly strong: boolean;
  /** Share of the kinds of unusual events that are cues: the next fault comes just after one, and hits its node if it may. */
  readonly cues: number;
  /** Moments from which on the run has other chance, in their order. Up to the last, it repeats the run that lacks that one. */
  readonly branches: readonly Branch[];
}

/** Steering that changes nothing: the run is that of its seed, with its coverage noted. */
export const NO_STEERING: Steering = { haste: 1, stretch: 1, strong: false, cues: 0, branches: [] };
