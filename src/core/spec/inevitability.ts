import type { Happening } from '../world/happening.ts';
import type { Nanos } from '../world/nanos.ts';
import type { FailureRate } from './past-failure.ts';

/** The number of branches that start at time `at`, and how many of these branches showed the violation. */
export interface Share extends FailureRate {
  readonly at: Nanos;
}

/**
 * The point at which a run's violation became inevitable. It is found with branches, which replay the run up to a moment and
 * use different random numbers from there on. Plain data; times are in ns since the run began.
 */
export interface Inevitability {
  /**
   * - `moment`: nearly all branches that start after a certain moment fail, and few that start before it.
   * - `always`: branches fail under every seed tried, so the cause is in the code.
   * - `unclear`: no single moment makes the difference.
   */
  readonly answer: 'moment' | 'always' | 'unclear';
  readonly violation: {
    readonly checker: string;
    readonly kind: string;
    /** The time at which the counterexample was complete, not counting final reads. */
    readonly complete: Nanos;
    /** The time of the violation, as reports give it. Absent in results of earlier releases. */
    readonly time?: Nanos | undefined;
  };
  /** For `moment`: the random event that made the violation inevitable. */
  readonly event?: Turn | undefined;
  /** Failure rates of the branches that start just before that event, and of the branches that start after it. */
  readonly before: FailureRate;
  readonly after: FailureRate;
  /** The confidence, from 0 to 1, that this is the decisive event. `between` holds the earliest and latest candidate times. */
  readonly certainty: number;
  readonly between: readonly [Nanos, Nanos];
  /** All branches, grouped by start time, in chronological order. */
  readonly shares: readonly Share[];
  /** Present if removing the fault of `event` confirmed it as the cause. */
  readonly removal?: Removal | undefined;
  /** Whether the violation also shows when all faults of the nemeses are removed. */
  readonly needsNoFault?: true | undefined;
  /** The most relevant fault that the test's own code injects. It is part of every branch, and cannot be removed. */
  readonly ownFault?: Turn | undefined;
  /** Whether the search was interrupted or ran out of time. */
  readonly isPartial?: true | undefined;
  /** Number of runs that the search performed. */
  readonly runs: number;
}

/** The failure rates with and without a fault. Later faults are removed in both cases, unless `needsLater` is set. */
export interface Removal {
  readonly with: FailureRate;
  readonly without: FailureRate;
  readonly needsLater?: true | undefined;
}

/** The event after which a run's violation was inevitable. */
export interface Turn {
  readonly time: Nanos;
  readonly what: Happening['what'];
  /** The fault kind, if the event is a fault. */
  readonly kind?: string | undefined;
  /** A description without the time: `the network cut n5, the leader, off`. */
  readonly text: string;
}
