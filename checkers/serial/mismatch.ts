import type { Difference } from '../comparison/differences.ts';
import type { Participant } from './outcome.ts';

/** A difference in one of a trial's observations. */
export interface TrialDifference extends Difference {
  readonly isAfterRetry: boolean;
  /** Whether a client or another host can see it. Otherwise it is only in a database or in a file. */
  readonly isVisible: boolean;
}

/** The differences between a trial and the nearest serial run of one order. */
export interface Mismatch {
  readonly order: string;
  readonly differences: readonly TrialDifference[];
}

/** The notes of a pass for each assumption. A list of subjects follows. */
export const LENIENCIES = {
  rejection: 'allowed a concurrent request to be rejected without an effect',
  refusal: 'took a 2xx or 3xx response for a rejection, because it contradicts those of the serial runs',
  restart: 'allowed the loss of state that a restart of the idle service also loses',
  claim: 'allowed an interruption to leave a row that no read shows and that the retry completes',
  stored: 'compared the database of a host instead of the requests to it',
  merged: 'compared only the last PUT or DELETE of a URL, and one request per idempotency key',
  unordered: 'ignored the order of the requests to a host',
  recovery: 'waited for the service to repair its state',
} as const;

export type Leniency = keyof typeof LENIENCIES;

/** The result of comparing a trial with its serial runs. */
export interface Match {
  /** One for each order that could explain the trial, nearest first. Empty if a serial run does explain it. */
  readonly mismatches: readonly Mismatch[];
  /** If a serial run explains the trial: the operations that failed with an unhandled error, without an effect. */
  readonly unhandled: readonly Participant[];
  /** The fields that were compared, and those that were ignored because they differ between serial runs. */
  readonly compared: readonly string[];
  readonly volatile: readonly string[];
  /** The accepted paths that hid a difference. */
  readonly accepted: readonly string[];
  /** The tables and hosts that differ only in bookkeeping, such as expiring rows and temporary files. */
  readonly harmless: readonly string[];
  /** The tables of files that were not compared, because they have both lasting and temporary files. */
  readonly ambiguous?: readonly string[];
  /** The further assumptions under which a serial run explains the trial, each with the route, host or table to which it applied. */
  readonly leniencies?: readonly (readonly [Leniency, subject: string])[];
  /** Descriptions of the effects that were not compared. */
  readonly uncompared?: readonly string[];
}
