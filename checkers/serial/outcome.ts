// The data that a trial of `--interleave` records. Plain JSON.

import type { Call, CallResult } from '../../src/core/protocols/call.ts';
import type { TableChanges } from '../../src/core/protocols/contents.ts';

/** The `f` of the event whose value is a `TrialOutcome`. */
export const OUTCOME_EVENT = 'trial/outcome';
/** The `f` of the event whose value has the `references` of the trial. */
export const REFERENCES_EVENT = 'trial/references';
/** The `f` of the event that ends a trial because the suspended test has not reached one of its steps. */
export const UNAVAILABLE_EVENT = 'trial/unavailable';

/** The value of that event if a client could not be stopped. */
export const SUITE_WENT_ON =
  'the suite went on during a trial, probably after a timeout of its HTTP client; remove that timeout, or start the service as a separate program';

/** The error of an operation that hangs. */
export const NO_RESPONSE = 'no response within 60 s';

/** A trial starts just before the test's operation A. B runs concurrently with A. */
export type Label = 'A' | 'B';

/** The result of an operation. A `record`ed step has no status, and its result is the body. */
export interface Response {
  readonly status?: number;
  readonly location?: string;
  /** The headers that describe the result, by their names in lower case. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: unknown;
  /** Why there is no response. */
  readonly error?: string;
}

export interface Participant {
  readonly label: Label;
  /** The operation's position in the test, counting from 1. */
  readonly number: number;
  /** The operation without its variable parts, as in `POST /orders/:id/pay`. */
  readonly route: string;
  /** The whole operation, for display. */
  readonly text: string;
  readonly isRead: boolean;
}

/** The responses of some operations, and the state of the system once it has settled after them. */
export interface Observation {
  readonly responses: Readonly<Partial<Record<Label, Response>>>;
  /** The responses to the test's own reads, by a name that is the same in all runs. */
  readonly reads: Readonly<Record<string, Response>>;
  /** By `HOST.TABLE`. */
  readonly tables: Readonly<Record<string, TableChanges>>;
  /** The requests that other hosts have accepted since the trial began, by host. */
  readonly requests: Readonly<Record<string, readonly unknown[]>>;
  /** The positions in `requests` of the POSTs that may only query their host. */
  readonly queries?: Readonly<Record<string, readonly number[]>>;
  /**
   * The hosts whose requests are left out.
   * - `stored`: the host wrote to a database while it served one.
   * - `unknown`: it has used a database in another way.
   * - `subscribed`: they are published messages, and a service subscribes there.
   */
  readonly omitted?: Readonly<Record<string, 'stored' | 'unknown' | 'subscribed'>>;
  /** The hosts at which a request has repeated or replaced an earlier one. */
  readonly merged?: readonly string[];
  /** The time since the operations began, in ms. */
  readonly time?: number;
}

/** The `to` of a call that a program makes to its disk, and to Node's thread pool. */
export const DISK = 'disk';
export const THREAD_POOL = 'thread pool';

/** A call between two hosts, or within one. */
export interface HostCall extends Call {
  readonly from: string;
  /** A host, `DISK` or `THREAD_POOL`. */
  readonly to: string;
  readonly result?: CallResult | undefined;
}

/** A call in a trial. In a trial of release 0.5.0 it has no pattern and no accesses. */
export interface ObservedCall extends HostCall {
  /** The operation that caused it, if that is known. */
  readonly by?: Label | undefined;
  /** The time since the operations began, in ns. */
  readonly time: number;
  /** Set if all operations had ended. */
  readonly isLate?: true | undefined;
  /** Set if the test's own process made the call, which cannot be killed. */
  readonly isFromTest?: true | undefined;
  /** Set if the connection may carry the calls of several operations at once. */
  readonly isShared?: true | undefined;
  /** Set if a simulated program waited for the call, which therefore cannot be delayed. */
  readonly isSynchronous?: true | undefined;
  /** The trial's action at this call. */
  readonly disturbance?: 'held' | 'released' | 'kill' | 'failed-call' | 'lost-response' | undefined;
  /** The part of a held call that was delayed, unless it was the request. */
  readonly heldAt?: 'response' | 'commit' | undefined;
  /** Set if the program exited when this call failed, and was restarted. */
  readonly hasExited?: true | undefined;
}

export interface TrialOutcome {
  /**
   * - `pair`: two operations run at once.
   * - `background`: one operation runs at once with background work, such as a job or a webhook.
   * - `interruption`: a call of one operation fails.
   * - `burst`: many copies of one operation run at once. The response is that of a copy that hangs or fails, if there is one.
   * - absent in a trial of release 0.5.0.
   */
  readonly mode?: 'pair' | 'background' | 'interruption' | 'burst';
  readonly participants: readonly Participant[];
  /** After the operations. A trial with one operation has a second observation, after a retry. */
  readonly observations: readonly Observation[];
  readonly calls: readonly ObservedCall[];
  /** For a burst: how long the operation took in the test, in ns. */
  readonly usualDuration?: number;
  /** The words in the observations that look generated, but existed before the trial. */
  readonly known: readonly string[];
  /** The date at which the operations began, in ms since 1970. */
  readonly now: number;
  /** The hosts whose databases were read, and descriptions of the data that could not be read. */
  readonly databases: readonly string[];
  readonly unread: readonly string[];
  /** The tables of files in which a file was created and then removed or renamed. */
  readonly temporary?: readonly string[];
}

/** A serial run without faults, from the same state as a trial. */
export interface Reference
  extends Pick<TrialOutcome, 'observations' | 'known' | 'temporary'>,
    Partial<Pick<TrialOutcome, 'now'>> {
  /** The operations that it ran, as in `BA`. It may be empty. */
  readonly order: string;
  /** The host that was restarted while it was idle, so that the loss of its memory alone is no difference. */
  readonly restarts?: string | undefined;
  /** Distinguishes runs of one order that began or ended at other moments, so that their differences are not noise. */
  readonly timing?: string | undefined;
  /** Set if the whole test ran under another seed. Such a run explains no trial, but shows the values of generators inside a process. */
  readonly hasOtherSeed?: true | undefined;
}

/** Whether a trial interrupts its operation. */
export function isInterrupted({ mode, participants }: Pick<TrialOutcome, 'mode' | 'participants'>): boolean {
  return mode === undefined ? participants.length === 1 : mode === 'interruption';
}

/** Whether a response reports success. GraphQL and many RPC protocols report errors with the status 200. */
export function isSuccess(response: Response | undefined): boolean {
  if (response === undefined || response.error !== undefined) return false;
  const { error, errors } = (response.body ?? {}) as Readonly<Record<string, unknown>>;
  const hasErrors = Boolean(error) || (Array.isArray(errors) && errors.length > 0);
  return (response.status ?? 0) < 400 && !hasErrors;
}

/** Whether only a field of its body keeps a response from being a success. */
export function hasErrorField(response: Response | undefined): boolean {
  return response !== undefined && !isSuccess(response) && isSuccess({ ...response, body: null });
}

/** Whether such a response has other data too, so that the field may be part of a record. */
export function hasDataBesideError(response: Response): boolean {
  if (!hasErrorField(response)) return false;
  const { error: _, errors: __, ...fields } = response.body as Readonly<Record<string, unknown>>;
  return Object.values(fields).some((field) => field !== null && field !== false);
}
