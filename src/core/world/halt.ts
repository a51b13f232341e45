import type { Nanos } from './nanos.ts';

/**
 * A moment up to which a run is replayed, and the action to take there, such as running the command of `momus at` or stopping in
 * a debugger. `performTest` takes it as the listener `halt`. Plain data, since the run may be in another process.
 */
export interface Halt {
  readonly at: Nanos;
  /** URL of the module that performs the action. It exports an `HaltCallback` named `atHalt`. */
  readonly module: string;
  /** Plain data for that module. */
  readonly task?: unknown;
  /** Whether the action inspects the modules of simulated Node.js programs (`HostsOfRun.evaluate`). */
  readonly evaluates?: boolean | undefined;
  /** Whether a JavaScript debugger attaches to the run. */
  readonly isInspected?: boolean | undefined;
}
