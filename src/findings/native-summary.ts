/** A failure that the campaign has shrunk already. */
export interface SeenFailure {
  /** Identifies its symptom. */
  readonly key: string;
  /** The commands of its requests, in order. */
  readonly commands: readonly string[];
  /** Set if it was not shrunk completely, so that it may not need all of these commands. */
  readonly isPartial?: boolean | undefined;
}

/** The work of a batch. */
export interface BatchCounts {
  runs: number;
  requests: number;
  /** Comparisons of contents and of responses. */
  checks: number;
  /** The runs that ended at a failure which the campaign had seen before. */
  repeats: number;
  /** The CPU time of the runs with their servers, and that of shrinking, in ms. */
  cpuTime: number;
  shrinkTime: number;
}

/** The part of a campaign's index line that describes a batch. */
export interface NativeSummary {
  readonly counts: BatchCounts;
  /** Why the servers cannot run natively. The line then describes a run in virtual time. */
  readonly unavailable?: string | undefined;
  readonly failure?: SeenFailure | undefined;
  /** Why the failure was not reproduced in virtual time, if it was not. The stored history is then the native one. */
  readonly notReproduced?: string | undefined;
}
