import { EVENTS, THREAD } from '../../core/determinism/thread-state.ts';

// Captured now, because a program may replace the globals.
const nextTick = process.nextTick.bind(process);

/** The part of a simulation that handles its events. */
export interface Steps {
  /** Whether the run is finished, regardless of the remaining events. */
  isOver(): boolean;
  /** Whether the microtasks of the simulator's own realm must run before the next event. */
  unsettled: boolean;
  /** Handles the next event. Returns false if there is none. */
  step(): boolean;
}

/**
 * Handles the next event from inside the current event, while a program is blocked in a synchronous call. Returns false if the run
 * is over or no event is left.
 */
export function stepWithin(sim: Steps): boolean {
  if (sim.isOver() || !sim.step()) return false;
  THREAD.signs[EVENTS]!++;
  if (sim.unsettled) {
    sim.unsettled = false;
    drainHostQueues();
  }
  return !sim.isOver();
}

/** Drains the `nextTick` and microtask queues of the simulator's own realm, even from inside a tick. */
function drainHostQueues(): void {
  const { _tickCallback: settle } = process as unknown as { _tickCallback(): void };
  nextTick(() => {});
  settle.call(process);
}
