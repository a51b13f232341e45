/** Flags that make a simulation yield to its own main loop (`needsMainLoop`) or to the real Node.js event loop (`needsHost`). */
export interface HostTurns {
  readonly events: number;
  needsHost: boolean;
  needsMainLoop: boolean;
}

/**
 * The real event loop runs about once per this many events even without native streams, so that the worker process can
 * send its messages and heartbeats.
 */
const EVENTS_PER_TURN = 251;

const withNativeStreams = new WeakSet<HostTurns>();

/** Records that a run uses TLS or HTTP/2, whose native code schedules work on the real event loop. */
export function noteNativeStream(sim: HostTurns): void {
  withNativeStreams.add(sim);
}

/**
 * Yields to the real event loop before the next event, if native code may have work there. Otherwise yields only to the
 * simulator's main loop, which is cheaper. The cheap case is common, because `fetch` loads HTTP/2 without using it. Both
 * cases schedule later events identically.
 */
export function turnHost(sim: HostTurns): void {
  if (withNativeStreams.has(sim) || sim.events % EVENTS_PER_TURN === 0) sim.needsHost = true;
  else sim.needsMainLoop = true;
}
