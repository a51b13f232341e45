import { EVENTS, THREAD } from '../../core/determinism/thread-state.ts';

// Taken now: a program may replace the globals.
const nextTick = process.nextTick.bind(process);

/** The part of a simulation that performs its events. */
export interface Steps {
  /** Whether nothing waits any more for what is still to happen. */
  isOver(): boolean;
  /** Whether microtasks of the host must run before the next event. */
  unsettled: boolean;
  /** Performs the next event; false when there is none. */
  step(): boolean;
}

/**
 * Performs the next event within the present one, in which a program is blocked. False if none may follow: the run is over, or nothing is left
 * to happen.
 */
export function stepWithin(sim: Steps): boolean {
  if (sim.isOver() || !sim.step()) return false;
  THREAD.signs[EVENTS]!++;
  if (sim.unsettled) {
    sim.unsettled = false;
    settleHost();
  }
  return !sim.isOver();
}

/** Runs all ticks and microtasks of the host, though one of its ticks is under way. */
function settleHost(): void {
  const { _tickCallback: settle } = process as unknown as { _tickCallback(): void };
  nextTick(() => {});
  settle.call(process);
}
