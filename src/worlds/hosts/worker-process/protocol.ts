// The protocol between a parent and a worker process. The parent sends one request at a time. The worker answers it
// with any number of notifications and then exactly one response.

import { tmpdir } from 'node:os';
import type { Verdict } from '../../../../checkers/checker.ts';
import type { EarlyEnd } from '../../../../checkers/fail-fast.ts';
import type { Op } from '../../../../histories/op.ts';
import type { Measurement } from '../../../core/code-coverage/measurement.ts';
import type { Moments } from '../../../core/coverage/coverage.ts';
import { isDiskError, MachineError } from '../../../core/errors/machine-error.ts';
import { StartError } from '../../../core/errors/start-error.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { InvariantError, rethrowAssertion } from '../../../core/faults/invariant.ts';
import type { SabotageLog } from '../../../core/faults/sabotage/sabotage.ts';
import type { TestResult, TestTask } from '../../../core/function-test/run/task.ts';
import type { Secrets } from '../../../core/secrets/redactor.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import type { OpenQuestion, Variation } from '../../../core/spec/variation.ts';
import type { Hang, Stall } from '../../../core/watchdog/hang.ts';
import type { CrashReport } from '../../../core/world/crash-points.ts';
import type { DeclaredTest } from '../../../core/world/function-tests.ts';
import type { Halt } from '../../../core/world/halt.ts';
import type { Happening } from '../../../core/world/happening.ts';
import { ProtocolError } from '../../../core/world/message-deployment.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { SiteVisits } from '../../../core/world/sites.ts';
import type { FileHashes } from '../../../core/world/used-program.ts';

/** The worker's file descriptor of a pipe that closes when the parent exits. The worker reports a hang or a failed assertion through it. */
export const PARENT_PIPE = 4;

/**
 * The environment variable that names a worker's stop file. The parent creates the file to end a run in virtual time. A message would
 * not do, because a simulation rarely yields to the event loop, and a copy of a snapshot receives no messages.
 */
export const STOP_FILE = 'MOMUS_STOP_FILE';

/** A line of JSON on `PARENT_PIPE`. */
export type WatchdogMessage = Hang | StallNotification;

/** The run is computing without progress, or has resumed (null). */
interface StallNotification {
  readonly type: 'stall';
  readonly stall: Stall | null;
}

export type Request =
  /** Asks whether any file that the worker has loaded has changed since. */
  | { readonly type: 'isOutdated' }
  | { readonly type: 'listTests'; readonly file: string; readonly variables?: TestTask['variables'] }
  /** Asks whether the seeds of a function test may share their startup. */
  | { readonly type: 'mayShareStartup'; readonly task: TestTask }
  | RunTestRequest
  | RunSpecRequest
  /** Runs a spec for `--verify-determinism`. */
  | { readonly type: 'repeat'; readonly spec: TestSpec };

/** Options of a run in virtual time. */
export interface RunOptions {
  /** Whether the worker sends the simulator's trace events. */
  readonly happenings?: boolean;
  readonly halt?: Halt | undefined;
  readonly measurement?: Measurement | undefined;
}

export interface RunTestRequest extends RunOptions {
  readonly type: 'runTest';
  readonly task: TestTask;
  /** For a trial of a search or a seed of a batch, the URL of the module whose `performTrial` runs it, using snapshots where they save time. */
  readonly module?: string | undefined;
}

export interface RunSpecRequest extends RunOptions {
  readonly type: 'runSpec';
  /** The URL of the module whose `perform` runs the spec. */
  readonly module: string;
  readonly spec: TestSpec;
  /** The directory for the logs of the servers. */
  readonly folder: string | undefined;
  readonly snapshots?: SnapshotUse | undefined;
  /** The real time after which the run lowers its time limit, in ms. */
  readonly maxTime?: number | undefined;
  /** A `CostLimit`. */
  readonly costLimit?: { readonly total: number; readonly perSecond: number } | undefined;
  readonly variation?: Variation | undefined;
}

/**
 * Selects the snapshots that a run may use and take:
 * - `none`: start at time zero and take no snapshot, but in a worker process that a search has warmed up.
 * - `boot`: only the snapshot after the servers have booted, or after the startup of a function test.
 * - `branch`: for a branch of an exploration; take a snapshot only at a branch point that the worker has seen before.
 * - `search`: the boot snapshot and later snapshots, as the runs of a search need them.
 * - `{ at }`: start at time zero, report trace events, and leave snapshots at these times for a search.
 */
export type SnapshotUse = 'none' | 'boot' | 'branch' | 'search' | { readonly at: readonly Nanos[] };

/** The result of each type of request. */
interface Results {
  readonly isOutdated: boolean;
  readonly mayShareStartup: boolean;
  readonly listTests: readonly DeclaredTest[];
  readonly runTest: Omit<TestResult, 'history'> &
    Pick<SpecResult, 'isFromSnapshot'> & {
      /** How many ordinary runs this run counts as, towards replacing the worker process. */
      readonly wear?: number;
    };
  readonly runSpec: SpecResult;
  readonly repeat: { readonly fingerprint: string; readonly nondeterminism: readonly string[] };
}

export type ResultOf<R extends Request = Request> = Results[R['type']];

/** The result of a spec, besides its history. */
export interface SpecResult {
  readonly counts: Readonly<Record<string, number>>;
  readonly endedBy: EarlyEnd | undefined;
  readonly moments?: Moments | undefined;
  readonly sabotaged?: SabotageLog | undefined;
  readonly ledger?: readonly Verdict[] | undefined;
  readonly questions?: readonly OpenQuestion[] | undefined;
  readonly cluster?: Verdict['cluster'];
  readonly logs?: Readonly<Record<string, string>> | undefined;
  readonly crash?: CrashReport | undefined;
  readonly hints?: readonly string[] | undefined;
  readonly sites?: SiteVisits | undefined;
  readonly files?: FileHashes | undefined;
  readonly variables?: TestSpec['variables'] | undefined;
  /** The time at which the servers of the virtual world were ready. The time limit counts from then. */
  readonly readyAt?: Nanos | undefined;
  /** The time limit, if the run has lowered it. */
  readonly timeLimit?: Nanos | undefined;
  readonly isTooCostly?: boolean | undefined;
  /** Whether the run continued from a snapshot. */
  readonly isFromSnapshot?: boolean | undefined;
}

/** A message from the parent. Only a request gets a response. */
export type ParentMessage =
  | Request
  /** Answers a `message` notification. */
  | { readonly type: 'reply'; readonly value: unknown }
  /** Asks a run in real time to undo its faults and end. */
  | { readonly type: 'stop' };

export type Notification =
  | StallNotification
  | { readonly type: 'events'; readonly events: readonly Op[] }
  | { readonly type: 'happenings'; readonly happenings: readonly Happening[] }
  /** The secrets that the run has read so far. They precede the events that may contain them. */
  | { readonly type: 'secrets'; readonly secrets: Secrets }
  /** The run starts again; discard its events so far. */
  | { readonly type: 'restarted' }
  /** Data that only the requester interprets, such as the output of a command at a halt (`conversation.ts`). */
  | { readonly type: 'message'; readonly value: unknown };

export type Response = ResultResponse | ErrorResponse;

interface ResultResponse {
  readonly type: 'result';
  readonly result: ResultOf;
  /** The worker's resident memory after the request, in bytes. */
  readonly memory?: number;
}

export interface ErrorResponse {
  readonly type: 'error';
  readonly message: string;
  /** The party that can fix the error: the user, the author of the servers, or Momus. Otherwise, what the machine lacks. */
  readonly blame: 'user' | 'servers' | 'momus' | MachineError['resource'];
}

export type WorkerMessage = Notification | Response;

export function isResponse(message: WorkerMessage): message is Response {
  return message.type === 'result' || message.type === 'error';
}

/** Builds the response for an error. For an internal error, the message is `details`, or by default the stack. */
export function errorResponse(error: unknown, details?: string): ErrorResponse {
  if (error instanceof InvariantError) return { type: 'error', message: error.message, blame: 'momus' };
  if (error instanceof MachineError) return { type: 'error', message: error.message, blame: error.resource };
  if (isDiskError(error)) {
    const message = `${(error as Error).message}; the nodes' disks are in TMPDIR (${tmpdir()})`;
    return { type: 'error', message, blame: 'disk' };
  }
  if (error instanceof UsageError) return { type: 'error', message: error.message, blame: 'user' };
  if (error instanceof StartError || error instanceof ProtocolError)
    return { type: 'error', message: error.message, blame: 'servers' };
  return {
    type: 'error',
    message: details ?? String((error as Error | undefined)?.stack ?? error),
    blame: 'momus',
  };
}

/** Returns the result of a response, or throws its error with the class that it had in the worker. */
export function resultOf<R extends Request>(response: Response): ResultOf<R> {
  if (response.type === 'result') return response.result as ResultOf<R>;
  const { message, blame } = response;
  if (blame === 'user') throw new UsageError(message.split('\n'));
  if (blame === 'disk' || blame === 'memory') throw new MachineError(blame, message);
  rethrowAssertion(message);
  throw blame === 'servers' ? new StartError(message) : new Error(message);
}
