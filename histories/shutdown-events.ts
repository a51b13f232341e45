/** The event for a server that did not exit after its stop signal, and was killed. Its value is a `ShutdownTimeout`. */
export const SHUTDOWN_TIMEOUT = 'process/shutdown-timeout';

export interface ShutdownTimeout {
  readonly signal: string;
  /** For how long the server kept running after all faults had healed, in ns. */
  readonly waited: number;
  /** Its stack traces, if its threads are visible. */
  readonly lines: readonly string[];
  /** Why a correct server might not have exited either. Without an excuse, the event is a violation. */
  readonly excuse?: string | undefined;
  /** Set if the excuse is a clock jump, which a run without the jumps can test. */
  readonly followsClockJump?: true;
  /** Set if no fault excuses the timeout, so that a later shutdown of a new process does not resolve the doubt. */
  readonly staysDoubtful?: true;
}
