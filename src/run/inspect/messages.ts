import type { Nanos } from '../../core/world/nanos.ts';

/** Where a run waits for a debugger, and where it stops first. Plain data. */
export interface Inspection {
  readonly host: string;
  /** 0 for any that is free. */
  readonly port: number;
  /** Name of the run, as debuggers list it. */
  readonly title: string;
  /** File of the test or the system, as a URL. */
  readonly url: string;
  /** The host whose code it stops at first; default: any. */
  readonly node?: string | undefined;
  /** Whether it stops there even if the debugger has set breakpoints. */
  readonly stops: boolean;
}

/** Data of the thread that serves debuggers. */
export interface ServerTask {
  readonly inspection: Inspection;
  /** Signs of life of the run's thread (`THREAD.signs`). */
  readonly signs: Int32Array;
}

/** News of an inspected run for the command that started it. `stopped`: where it was to stop first. */
export type InspectionNews = { readonly listening: string } | 'attached' | 'detached' | 'stopped';

/** A message of the thread that serves debuggers to the thread of the run. */
export type ServerMessage =
  | { readonly news: InspectionNews }
  /** Reason why no debugger can connect. */
  | { readonly refused: string }
  /** A debugger lets the run go on. `stops`: at the next function of the user's. */
  | { readonly stops: boolean };

/** Position of a paused run. */
export interface Position {
  /** The host whose code runs, if any. */
  readonly host: string | null;
  readonly time: Nanos;
}

/** Functions in the global object of a run's thread, for the thread that serves debuggers. */
export interface InspectedRun {
  /** Notes that the run has paused. Until `resumed` code that debuggers evaluate may call anything. */
  paused(): Position;
  resumed(): void;
  /** Has the run stop at the next function of the user's, or no longer. */
  stopSoon(wanted: boolean): void;
}

/** Name of the symbol under which that object has them. */
export const INSPECTED_RUN = 'momus.inspected-run';
