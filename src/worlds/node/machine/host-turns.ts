/** The flags by which a simulation returns to its main loop, or to the event loop of the real Node.js process. */
export interface HostTurns {
  readonly events: number;
  needsHost: boolean;
  needsMainLoop: boolean;
}

/** About one event in so many gets a turn regardless, in which the worker process sends its messages and heartbeats. */
const EVENTS_PER_TURN = 251;

const withNativeStreams = new WeakSet<HostTurns>();

/** Notes that a run uses TLS or HTTP/2, whose native code leaves work to the real event loop. */
export function noteNativeStream(sim: HostTurns): void {
  withNativeStreams.add(sim);
}

/**
 * Lets the real event loop turn before the next event, if native code can have work there. `fetch` loads HTTP/2 without using it, and a
 * turn is expensive. Both cases schedule the following events in the same way.
 */
export function turnHost(sim: HostTurns): void {
  if (withNativeStreams.has(sim) || sim.events % EVENTS_PER_TURN === 0) sim.needsHost = true;
  else sim.needsMainLoop = true;
}
