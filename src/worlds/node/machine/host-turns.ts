/** The flags by which a simulation returns to its main loop, or to the event loop of the real Node.js process. */
export interface HostTurns {
  readonly events: number;
  needsHost: boolean;
  needsMainLoop: boolean;
}

/**
 * The real event loop runs about once per this many events in any case, so that the worker process can send its
 * messages and heartbeats.
 */
const EVENTS_PER_TURN = 251;

const withNativeStreams = new WeakSet<HostTurns>();

/** Records that a run uses TLS or HTTP/2, whose native code schedules work on the real event loop. */
export function noteNativeStream(sim: HostTurns): void {
  withNativeStreams.add(sim);
}

/**
 * Lets the real event loop run before the next event, if native code may have work there. Otherwise returns only to the
 * simulator's main loop, which is cheaper and matters because `fetch` loads HTTP/2 without using it. Both cases
 * schedule later events identically.
 */
export function turnHost(sim: HostTurns): void {
  if (withNativeStreams.has(sim) || sim.events % EVENTS_PER_TURN === 0) sim.needsHost = true;
  else sim.needsMainLoop = true;
}
