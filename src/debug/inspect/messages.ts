import type { Nanos } from '../../core/world/nanos.ts';

/** Where a run waits for a debugger, and where it stops first. Plain data. */
export interface Inspection {
  readonly host: string;
  /** 0 picks a free port. */
  readonly port: number;
  /** Name of the run, as debuggers list it. */
  readonly title: string;
  /** File of the test or the system, as a URL. */
  readonly url: string;
  /** The host in whose code the run first stops. Default: any host. */
  readonly node?: string | undefined;
  /** Whether to make the first stop even if the debugger has set breakpoints. */
  readonly stops: boolean;
}

/** Data of the thread that serves debuggers. */
export interface ServerTask {
  readonly inspection: Inspection;
  /** The heartbeat counters of the run's thread (`THREAD.signs`). */
  readonly signs: Int32Array;
}

/** A status update for the command that started the run. `stopped` means that the first stop was reached. */
export type InspectionStatus = { readonly listening: string } | 'attached' | 'detached' | 'stopped';

/** A message from the debugger server's thread to the run's thread. */
export type ServerMessage =
  | { readonly news: InspectionStatus }
  /** Reason why no debugger can connect. */
  | { readonly refused: string }
  /** A debugger resumed the run. If `stops`, the run stops at the next user function. */
  | { readonly stops: boolean };

/** Position of a paused run. */
export interface Position {
  /** The host whose code runs, if any. */
  readonly host: string | null;
  readonly time: Nanos;
}

/** Functions that the run's thread exposes on its global object, for the debugger server to call. */
export interface InspectedRun {
  /** Records a pause. Until `resumed`, code that a debugger evaluates may call any API. */
  paused(): Position;
  resumed(): void;
  /** Arms or disarms a stop at the next user function. */
  stopSoon(wanted: boolean): void;
}

/** The `Symbol.for` key of the `InspectedRun` on the global object. */
export const INSPECTED_RUN = 'momus.inspected-run';
