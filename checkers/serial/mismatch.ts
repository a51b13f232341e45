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
}
