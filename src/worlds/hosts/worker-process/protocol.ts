// The protocol between a parent and a worker process. The parent sends one request at a time. The worker answers it
// with any number of notifications and then exactly one response.

import type { Verdict } from '../../../../checkers/checker.ts';
import type { EarlyEnd } from '../../../../checkers/fail-fast.ts';
import type { Op } from '../../../../histories/op.ts';
import type { Moments } from '../../../core/coverage/coverage.ts';
import { StartError } from '../../../core/errors/start-error.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { InvariantError, rethrowAssertion } from '../../../core/faults/invariant.ts';
import type { SabotageLog } from '../../../core/faults/sabotage/sabotage.ts';
import type { TestResult, TestTask } from '../../../core/function-test/run/task.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import type { CrashReport } from '../../../core/world/crash-points.ts';
import type { DeclaredTest } from '../../../core/world/function-tests.ts';
import type { Halt } from '../../../core/world/halt.ts';
import type { Happening } from '../../../core/world/happening.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { SiteVisits } from '../../../core/world/sites.ts';
import type { FileHashes } from '../../../core/world/used-program.ts';

/** A worker's descriptor of a pipe that closes when the parent is gone. The worker reports a hang or a failed assertion through it. */
export const PARENT_PIPE = 4;

export type Request =
  /** Have files changed that the worker has loaded? */
  | { readonly type: 'isOutdated' }
  | { readonly type: 'listTests'; readonly file: string; readonly variables?: TestTask['variables'] }
  | RunTestRequest
  | RunSpecRequest
  /** Runs a spec for `--verify-determinism`. */
  | { readonly type: 'repeat'; readonly spec: TestSpec };

/** Options of a run in virtual time. */
export interface RunOptions {
  /** Whether the worker sends every event of the simulator. */
  readonly happenings?: boolean;
  readonly halt?: Halt | undefined;
}

export interface RunTestRequest extends RunOptions {
  readonly type: 'runTest';
  readonly task: TestTask;
  /** For a run of a search: the URL of the module whose `performTrial` runs it, with snapshots where they pay. */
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
}

/**
 * The snapshots that a run may use and take: only the one after the boot of its servers, or also later ones, as the runs of a search need
 * them. With `at`, the run starts at time zero, reports its happenings, and leaves snapshots of these moments for a search. With `none`, it
 * starts at time zero and takes none, but in a worker process that a search has warmed up. `branch` is for a branch of an
 * exploration, which takes a snapshot only at a branch point that the worker has seen before.
 */
export type SnapshotUse = 'none' | 'boot' | 'branch' | 'search' | { readonly at: readonly Nanos[] };

/** The result of each type of request. */
interface Results {
  readonly isOutdated: boolean;
  readonly listTests: readonly DeclaredTest[];
  readonly runTest: Omit<TestResult, 'history'> & Pick<SpecResult, 'isFromSnapshot'>;
  readonly runSpec: SpecResult;
  readonly repeat: { readonly fingerprint: string };
}

export type ResultOf<R extends Request = Request> = Results[R['type']];

/** The result of a spec, besides its history. */
export interface SpecResult {
  readonly counts: Readonly<Record<string, number>>;
  readonly endedBy: EarlyEnd | undefined;
  readonly moments?: Moments | undefined;
  readonly sabotaged?: SabotageLog | undefined;
  readonly ledger?: readonly Verdict[] | undefined;
  readonly crash?: CrashReport | undefined;
  readonly hints?: readonly string[] | undefined;
  readonly sites?: SiteVisits | undefined;
  readonly files?: FileHashes | undefined;
  /** When the servers of the virtual world were ready. The time limit counts from then. */
  readonly readyAt?: Nanos | undefined;
  /** Whether the run continued from a snapshot. */
  readonly isFromSnapshot?: boolean | undefined;
}

/** A message of the parent. Only a request gets a response. */
export type ParentMessage =
  | Request
  /** Answers a `message` notification. */
  | { readonly type: 'reply'; readonly value: unknown }
  /** Asks a run in real time to undo its faults and end. */
  | { readonly type: 'stop' };

export type Notification =
  | { readonly type: 'events'; readonly events: readonly Op[] }
  | { readonly type: 'happenings'; readonly happenings: readonly Happening[] }
  /** The run starts again; discard its events so far. */
  | { readonly type: 'restarted' }
  /** Data that only the requester interprets, such as the output of a command at a halt (`conversation.ts`). */
  | { readonly type: 'message'; readonly value: unknown };

export type Response = { readonly type: 'result'; readonly result: ResultOf } | ErrorResponse;

export interface ErrorResponse {
  readonly type: 'error';
  readonly message: string;
  /** The party that can fix the error: the user, the author of the servers, or Momus. */
  readonly blame: 'user' | 'servers' | 'momus';
}

export type WorkerMessage = Notification | Response;

export function isResponse(message: WorkerMessage): message is Response {
  return message.type === 'result' || message.type === 'error';
}

/** The response for an error. `details`: the text for an error of Momus; default: the stack. */
export function errorResponse(error: unknown, details?: string): ErrorResponse {
  if (error instanceof InvariantError) return { type: 'error', message: error.message, blame: 'momus' };
  if (error instanceof UsageError) return { type: 'error', message: error.message, blame: 'user' };
  if (error instanceof StartError) return { type: 'error', message: error.message, blame: 'servers' };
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
  rethrowAssertion(message);
  throw blame === 'servers' ? new StartError(message) : new Error(message);
}
