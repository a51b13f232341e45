import type { OutputStream } from '../bindings/owner.ts';
import type { Unhandled } from './fatal-error.ts';

/** Callbacks for the owner of a process, such as its machine. */
export interface ProcessListener {
  /** Called with text that it prints. */
  onOutput(stream: OutputStream, text: string): void;
  /** Called once its main file has run to its end. */
  onLoaded(): void;
  /** Called when it begins to listen at a port or path. */
  onListening(): void;
  /** Called when the simulator has refused it something without which it does not run as it is. */
  onRefused?(): void;
  /** Called when it ends by itself. */
  onExit(end: ProcessEnd): void;
}

/** End of a process that ended by itself. */
export interface ProcessEnd {
  readonly code: number;
  /** Signal that ended it. */
  readonly signal?: number;
  /** Uncaught exception that ended it; an object of its own realm. */
  readonly error?: unknown;
  /** How the exception came about; absent for an ordinary `throw`. */
  readonly how?: Unhandled | undefined;
  /** Machine on whose behalf its code ran then. */
  readonly on?: string;
  /** Reason found in its output, where no exception was seen. */
  readonly printed?: { readonly error: string; readonly log: readonly string[] };
  /** The unsupported API of which it died. */
  readonly unsupported?: string;
  /** Why this is no mistake of the program. */
  readonly expected?: string;
}

/** Observes every process and thread of a machine, however it was started. */
export interface ProcessObserver<P> {
  /** Called before the first line of its program runs. */
  onStart?(process: P): void;
  /** Called when the stack of an error is first formatted. `node:assert` does that as it creates the error. */
  onStack?(process: P, error: unknown, stack: unknown): void;
  /** Called with an error that no `catch` handled. `isFatal` is false if an `uncaughtException` handler gets it. */
  onUncaught(process: P, error: unknown, isFatal: boolean): void;
  /** Called when it has ended, for whatever reason. */
  onGone?(process: P): void;
}
