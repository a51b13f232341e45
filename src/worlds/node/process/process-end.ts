import type { Excuse } from '../../../../histories/excuses.ts';
import type { FailedCalls } from '../../../core/ledger/disk-fault-log.ts';
import type { OutputStream } from '../bindings/owner.ts';
import type { Unhandled } from './fatal-error.ts';

/** Why the simulator cannot run a program. */
export interface Refusal {
  /** The unsupported feature that the program used last, unless a child process used it. */
  readonly feature: string | undefined;
  /** The error with which the program has ended, if it only probed for the feature. */
  readonly error?: string | undefined;
}

/** Callbacks for the owner of a process, such as its machine. */
export interface ProcessListener {
  /** Called with the process's output. */
  /** `exact` is the same output as `text`, but keeps invalid bytes (see `Utf8Decoder`). */
  onOutput(stream: OutputStream, text: string, exact?: string): void;
  /** Called when the main file has finished executing. */
  onLoaded(): void;
  /** Called when the process starts listening on a port or path. */
  onListening(): void;
  /** Called when the process needs a feature that the simulator does not support. */
  onRefused?(why: Refusal): void;
  /** Called when the process exits, unless `kill` ended it. */
  onExit(end: ProcessEnd): void;
}

/** Describes how a process exited. */
export interface ProcessEnd {
  readonly code: number;
  /** The terminating signal. */
  readonly signal?: number;
  /** The uncaught exception that ended the process. It is an object of the process's realm. */
  readonly error?: unknown;
  /** How the error became fatal; absent for an ordinary `throw`. */
  readonly how?: Unhandled | undefined;
  /** The machine on whose behalf the process's code was running. */
  readonly on?: string;
  /** The cause of the exit as parsed from the process's output, if no exception was seen. */
  readonly printed?: {
    readonly error: string;
    readonly frames?: readonly string[] | undefined;
    readonly formerError?: string | undefined;
    readonly log: readonly string[];
    readonly hasLoggedDiskError?: boolean | undefined;
  };
  /** The unsupported API that caused the exit. */
  readonly unsupported?: string;
  /** A reason, known to its machine, why the exit may not be the program's fault. */
  readonly excuse?: Excuse;
  /** For a traced program, the system calls that Momus has refused it. */
  readonly refused?: readonly string[];
  /** For a traced program, the failed disk calls on its machine. */
  readonly failedCalls?: FailedCalls;
}

/** Observes every process and thread of a machine, however it was started. */
export interface ProcessObserver<P> {
  /** Called before the first line of its program runs. */
  onStart?(process: P): void;
  /** Called when the stack of an error is first formatted. For `node:assert`, that happens when the error is created. */
  onStack?(process: P, error: unknown, stack: unknown): void;
  /** Called with an error that no `catch` handled. `isFatal` is false if an `uncaughtException` handler gets it. */
  onUncaught(process: P, error: unknown, isFatal: boolean): void;
  /** Called when the process has ended, for any reason. */
  onGone?(process: P): void;
}
