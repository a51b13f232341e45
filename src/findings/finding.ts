import type { Cause } from './cause.ts';
import type { FaultClass } from './fault-classes.ts';
import type { RunSummary } from './run-summary.ts';
import type { Traits } from './traits.ts';

/** The result of judging a failure by replays. Only a failure that no known bug explains has a `cause`. Plain JSON data. */
export interface Reduction {
  /** The `caseOf` the judged failure. Releases up to 0.9.0 stored one reduction for each cause, under the ID of that cause. */
  readonly of?: string | undefined;
  /** The number of runs that the reduction took. */
  readonly trials?: number | undefined;
  /** The time that its runs took, with those of the shrinker, in ms. */
  readonly took?: number | undefined;
  /** The number of failures of its case that have turned out to be known. */
  readonly repeats?: number | undefined;
  /** The finding that explains the failure, although its run had worse faults than that finding needs. */
  readonly explainedBy?: string | undefined;
  /** The class of the worst of those faults. */
  readonly despite?: FaultClass | undefined;
  /** The cause of the reduced run, with the ID of its finding. It lists only the faults that remained. */
  readonly cause?: Cause | undefined;
  /** The mildest class of faults that showed the symptom. Absent if the time ran out before that was known. */
  readonly needs?: FaultClass | undefined;
  /** The drawn server settings without which the symptom did not appear. */
  readonly settings?: readonly string[] | undefined;
  /** If it needs a power loss, the patterns of the files whose loss it needs. */
  readonly files?: readonly string[] | undefined;
  /** Set if no replay with a verdict has shown whether the failure is known. */
  readonly isUndecided?: true | undefined;
  /** Set if its time ran out, so that the symptom may not need all of the remaining faults. */
  readonly isUnfinished?: true | undefined;
  /** Set if the symptom is so rare that a passing trial with fewer or milder faults is no evidence. */
  readonly isInconclusive?: true | undefined;
  /** Whether the reduced run was also shrunk, as the first run of a new finding is. */
  readonly isShrunk?: true | undefined;
  /** The run that was reduced, and its system or test file. */
  readonly original?: RunSummary | undefined;
  readonly system?: string | undefined;
  /** The reduced run's ID in the store, its number of simulator events, and its fingerprint. */
  readonly run?: string | undefined;
  readonly events?: number | undefined;
  readonly fingerprint?: string | undefined;
}

/** Failures that most likely have the same cause. Plain JSON data. */
export interface Finding {
  /** Stable across seeds, directories and releases. */
  readonly id: string;
  /** `known`: an entry of the known-findings file covers all of its traits. `documented`: the system's documentation allows it. */
  readonly status: 'new' | 'known' | 'documented';
  readonly system: string;
  readonly bugs: readonly string[];
  /** See `Cause.subject`. */
  readonly subject: string;
  readonly valid: RunSummary['valid'];
  /** The anomaly kinds, starting with the smallest run's. Without anomalies: the reason for an unknown verdict, or a crash's error. */
  readonly kinds: readonly string[];
  /** See `Symptom.key`. */
  readonly symptom: string;
  readonly summary: string;
  /** See `Variant.isQuoted`. */
  readonly isQuoted?: true | undefined;
  /** Everything that its runs have shown. */
  readonly traits: Traits;
  /** If the known-findings file has this ID, the traits that its entry does not cover. The other fields then describe only their runs. */
  readonly untriaged?: Traits | undefined;
  /** Set if its entry may cover some of its runs, but the replay that should show this had no verdict, or never ran. */
  readonly isUndecided?: true | undefined;
  /** For a new finding, the entries with its symptom, each with a difference. */
  readonly resembles?: readonly string[] | undefined;
  /** The faults and settings that the finding needs. Unless `isReduced`, these are the faults that preceded it in one of its runs. */
  readonly needs: readonly string[];
  /** The class of faults that is part of its identity, once a reduction or the known-findings file has established it. */
  readonly faultClass?: FaultClass | undefined;
  /** The mildest class of faults that has shown it, if that is no part of its identity and a reduction has looked for it. */
  readonly mildestClass?: FaultClass | undefined;
  /** The drawn settings among `needs`. Without a reduction, the names in its entry. */
  readonly settings?: readonly string[] | undefined;
  /** See `Reduction.files`. */
  readonly neededFiles?: readonly string[] | undefined;
  /** The needed files or, in the campaigns of releases up to 0.10.0, the patterns of all files that the reduced run lost. */
  readonly files?: readonly string[] | undefined;
  readonly isReduced: boolean;
  /** Why a reduction has left it open which faults are needed. */
  readonly reduction?: 'unfinished' | 'inconclusive' | undefined;
  /** The errors with which a node failed to restart after this crash. */
  readonly failedRestarts?: readonly string[] | undefined;
  /** The published bugs of the server's version that its runs resemble. */
  readonly upstream?: readonly NonNullable<Cause['upstream']>[] | undefined;
  /** If one error has crashed several functions: the finding as the runs of each top frame show it. */
  readonly byFrame?: readonly Finding[] | undefined;
  /** The number of runs that show it. Failover probes and replays of earlier failures count as one run, and only if no other run shows it. */
  readonly count: number;
  /** Set if only failover probes show it. */
  readonly isProbeOnly?: true | undefined;
  /** Set if only the replay of an earlier failure shows it. */
  readonly isReplayOnly?: true | undefined;
  /** The campaign's stored run whose replay takes the fewest events. */
  readonly fastest: RunSummary;
  /** The ID of the smallest stored run: a reduced one, or else the fastest. */
  readonly smallest: string | undefined;
  /** The IDs of other causes that turned out to be this finding. */
  readonly also: readonly string[];
  /** The reason from the known-findings file, or the source that documents the weakness. */
  readonly reference?: string | undefined;
}

/** Whether a reduction has found the evidence that an entry records. More trials would not improve an inconclusive result. */
export function hasEvidence({ isReduced, reduction }: Finding): boolean {
  return isReduced || reduction === 'inconclusive';
}
