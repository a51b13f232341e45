import type { Nanos } from './nanos.ts';

/**
 * A moment up to which a run is repeated exactly, and what is done there: `momus at` runs a command, a debugger stops. `performTest` takes it as the listener `halt`. Plain data, since
 * the run may take place in another process.
 */
export interface Halt {
  readonly at: Nanos;
  /** URL of the module that does it, which exports an `AtHalt` named `atHalt`. */
  readonly module: string;
  /** Plain data for that module. */
  readonly task?: unknown;
  /** Whether it looks into the modules of simulated Node programs (`HostsOfRun.evaluate`). */
  readonly evaluates?: boolean | undefined;
}
