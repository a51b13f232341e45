import type { Branch } from './random.ts';

/**
 * How a guided search steers one run in virtual time: the timing of its faults, and its branch points. The nemeses still choose
 * each fault, so the run stays within their model. It is plain data and part of the spec, so the run replays without the search.
 */
export interface Steering {
  /** Divides the nemeses' waits while no fault is active. */
  readonly haste: number;
  /** Multiplies the nemeses' waits while a fault is active. */
  readonly stretch: number;
  /** Whether the strengths of faults are biased towards their maximum. */
  readonly strong: boolean;
  /** The fraction of unusual event kinds that act as cues. The next fault follows a cue at once, and targets its node if possible. */
  readonly cues: number;
  /** The run's branch points, in chronological order. Until the last of them, the run is identical to its parent. */
  readonly branches: readonly Branch[];
}

/** Steering that only collects coverage, and leaves the run unchanged. */
export const NO_STEERING: Steering = { haste: 1, stretch: 1, strong: false, cues: 0, branches: [] };
