import type { Doubts } from './doubts.ts';
import type { RecoveryBound } from './recovery-bound.ts';
import type { RunState } from './run-state.ts';

/** The objects that all liveness monitors of a run share. */
export interface Liveness {
  readonly state: RunState;
  readonly bound: RecoveryBound;
  readonly doubts: Doubts;
}
