import type { NodeId } from '../faults/fault.ts';
import type { CallAccess } from '../protocols/call.ts';
import type { Login } from '../protocols/contents.ts';
import { MINUTE, type Nanos } from './nanos.ts';

/** The default number of trials of `--interleave`. */
export const DEFAULT_TRIALS = 100;

/** How long a system gets to recover from an interruption before that is reported, unless the test sets `recoveryTime`. */
export const DEFAULT_RECOVERY_TIME: Nanos = 15 * MINUTE;

/**
 * - `serial`: runs the operations of `order` one at a time.
 * - `hold`, `hold-response` and `hold-commit`: delay a call of the first operation of `order`, its response, or its commit inside the
 *   database. Meanwhile the second operation runs, or else background work.
 * - `hold-background`: delays a call of background work while A runs.
 * - `random`: starts both operations at once. A variant also delays their calls at random.
 * - `burst`: starts many copies of A at once.
 * - `kill`, `failed-call` and `lost-response`: interrupt A at a call.
 */
export const TRIAL_KINDS = [
  ...(['serial', 'hold', 'hold-response', 'hold-commit', 'hold-background', 'random', 'burst'] as const),
  ...(['kill', 'failed-call', 'lost-response'] as const),
] as const;

/** One run of an `--interleave` search. The test runs until it begins operation A, and is then suspended for good. */
export interface Trial {
  /** The number of operation A, counting from 1. */
  readonly operation: number;
  /** The number of operation B, which may be A's. Without B, the trial ends with a retry of A. */
  readonly with?: number | undefined;
  /**
   * The names of A and B, by which they are found once the test has changed: `POST /orders` for the first operation with that route, and
   * `POST /orders #2` for the second. Absent only in the stored trials of release 0.5.0, which are never run.
   */
  readonly names?: readonly string[] | undefined;
  readonly kind: (typeof TRIAL_KINDS)[number];
  /** The labels of the operations, as in `BA`. */
  readonly order: string;
  /** The signature of the call to delay or interrupt, and its number among the calls with that signature, counting from 1. */
  readonly at?: string | undefined;
  readonly call?: number | undefined;
  /** How long a call is delayed before the second operation begins, or in all if there is none. */
  readonly delay?: Nanos | undefined;
  /** How long a serial run waits before its operations, so that they follow some background work. */
  readonly start?: Nanos | undefined;
  /** Selects other random numbers, clocks and database sequences. */
  readonly variant?: number | undefined;
  /** The host that a serial run restarts after its operations. */
  readonly restarts?: NodeId | undefined;
  /** How long the system may settle before it is observed. */
  readonly settle: Nanos;
  /** Replaces `settle` before the first observation. */
  readonly recovery?: Nanos | undefined;
  /** Set if a serial run only lists the calls of its operations and of background work. */
  readonly isProbe?: true | undefined;
}

/** Classifies a trial by what overlaps with operation A. See `TrialOutcome`. */
export function modeOf({
  kind,
  with: other,
}: Pick<Trial, 'kind' | 'with'>): 'pair' | 'background' | 'interruption' | 'burst' {
  if (other !== undefined) return 'pair';
  return kind === 'burst' ? kind : kind.startsWith('hold') ? 'background' : 'interruption';
}

/** An HTTP request, ready to be sent again. All text is Latin-1. */
export interface RawRequest {
  readonly address: string;
  readonly port: number;
  readonly line: string;
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly body: string;
}

/** An operation of a sequential test, as its undisturbed run has shown it. Plain data. */
export interface TestOperation {
  /** Its position in the test, counting from 1. */
  readonly number: number;
  /** The host that sent it. */
  readonly host: NodeId;
  /** See `Participant`. */
  readonly route: string;
  readonly text: string;
  /** Whether it can serve to observe the state, and whether it may change the state. Both may be true. */
  readonly isRead: boolean;
  readonly mayWrite: boolean;
  readonly hasSucceeded: boolean;
  /** Set if its response has a successful status and data, but also a field named `error` or `errors`. */
  readonly mayHaveSucceeded?: true | undefined;
  readonly duration: Nanos;
  /** The generated values in its response that were new, by their place in it. */
  readonly creates: Readonly<Record<string, string>>;
  /** The earlier operations whose created values it contains. `inHeaders` are those that only its headers need. */
  readonly needs: readonly number[];
  readonly inHeaders: readonly number[];
  /** Absent for a `record`ed step. */
  readonly request?: RawRequest | undefined;
  /** For a step: its result as JSON, if the test may continue with that copy instead of running the step. */
  readonly result?: string | undefined;
  /** For a step: whether all of its own calls are HTTP requests, as those of a client are. */
  readonly isClient?: boolean | undefined;
  /** The number of times that the test has reset its data before. Absent if it never has. */
  readonly epoch?: number | undefined;
}

/** A database that a program of the test has used. */
export interface DatabaseLogin {
  /** Identifies the database, whichever client logs in. */
  readonly key: string;
  /** The name of its `Protocol`. */
  readonly protocol: string;
  readonly host: NodeId;
  /** The port is 0 for a Unix socket. */
  readonly address: string;
  readonly port: number;
  readonly login: Login;
}

/** The facts about a test that its undisturbed run has shown. */
export interface TestSurvey {
  readonly operations: readonly TestOperation[];
  readonly databases: readonly DatabaseLogin[];
  /** The calls of each operation, by its number. Only the planner needs them. */
  readonly calls?: Readonly<Record<number, readonly CallAccess[]>> | undefined;
  /** The shapes of the files that are named like logs, but that the operations read. */
  readonly journals?: readonly string[] | undefined;
  /** Why no trial of this test would be meaningful. */
  readonly obstacle?: string | undefined;
  /** Descriptions of the requests that cannot be sent again. */
  readonly skipped?: readonly string[] | undefined;
  /** Descriptions of the requests that Momus has not counted as operations of the test, with the reason. */
  readonly excluded?: readonly string[] | undefined;
  /** Whether a command of the test has sent an operation, and whether any has run. */
  readonly commands?: 'with requests' | 'without requests' | undefined;
}

/** The role of a run in an `--interleave` search: to survey the test, or to perform a trial. */
export type Interleaving = (
  | { readonly trial?: undefined; readonly survey?: undefined }
  | { readonly trial: Trial; readonly survey: TestSurvey }
) & {
  /** Set if the whole test runs under another seed. */
  readonly hasOtherSeed?: boolean | undefined;
  /** Set if the run only looks for the source lines of calls, in simulated programs or in traced ones too. */
  readonly findsCallers?: 'simulated' | 'all' | undefined;
};

/** The code that has made a call of a trial. */
export interface CallOrigin {
  /** As V8 formats it. Empty if the caller is unknown. */
  readonly stack: string;
  readonly isTraced: boolean;
  /** The time until its result, if it had one. */
  readonly duration?: Nanos;
}

/** How far a run has come on its way to a trial. */
export interface TrialProgress {
  /** The number of operations that the test has begun. */
  operations: number;
  /** Whether the test has reached the trial's operation. */
  isSuspended: boolean;
  /** Whether the run differs from the other trials of that operation. */
  hasDiverged: boolean;
}
