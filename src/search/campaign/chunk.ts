import type { Validity } from '../../../checkers/checker.ts';
import type { CommandUse } from '../../../checkers/compared-requests/compared-requests.ts';
import type { Evidence } from '../../core/spec/blind-spots.ts';
import type { RunParts } from '../../core/spec/campaign/campaign.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Seed } from '../../core/world/random.ts';
import type { SiteVisits } from '../../core/world/sites.ts';
import type { SeenError } from '../../run/judging/behaviours.ts';
import type { RunCoverage } from '../../run/judging/run-coverage.ts';
import type { CostLimit } from '../../run/perform/cost-limit.ts';
import type { CpuProfile } from '../../run/perform/cpu/cpu-profile.ts';
import type { FaultCounts } from '../../run/perform/fault-counts.ts';
import type { RunProgress } from '../../run/pool/run-progress.ts';
import type { StoppedRun } from '../../run/pool/run-task.ts';
import type { Logs } from '../../store/run-folder.ts';
import type { Driver } from '../driver.ts';
import type { Cause } from '../findings/causes.ts';
import type { NativeOptions, NativeSummary } from './native/protocol.ts';

/**
 * A batch of runs that one thread performs in sequence, locally or on another machine. All belong to one test. Plain JSON data.
 */
export interface Chunk {
  /** The test's id. */
  readonly testId: string;
  /** The test. Its own seed is ignored. */
  readonly spec: TestSpec;
  readonly seeds: readonly Seed[];
  /** Whether to skip the remaining seeds after the first violation. */
  readonly untilInvalid: boolean;
  /** Set if a snapshot is unlikely to save time. */
  readonly skipsSnapshots?: boolean | undefined;
  /** Set if a failure from a snapshot need not be repeated from time zero. */
  readonly skipsConfirmation?: boolean | undefined;
  /** Set if the chunk should run before those that wait. */
  readonly isUrgent?: boolean | undefined;
  /** Set if the seed stands for a batch of native runs. */
  readonly native?: NativeOptions | undefined;
  /** Set if each seed is a search of this many crash states. */
  readonly crashLimit?: number | undefined;
  /** See `SeedRuns`. The workers of a queue have their own clocks, and ignore `deadline`. */
  readonly maxTime?: number | undefined;
  readonly deadline?: number | undefined;
  readonly costLimit?: CostLimit | undefined;
  /** The trial number, counting from 1, if the test is explored. */
  readonly trial?: number | undefined;
}

/** A run as a line of the campaign's index. */
export interface RunSummary extends Evidence {
  /** The test's ID. Together with the trial number (or else the seed), it identifies the run. */
  readonly testId: string;
  readonly seed: Seed;
  readonly trial?: number | undefined;
  readonly valid: Validity | 'crashed';
  /** Absent if the run crashed. */
  readonly fingerprint?: string | undefined;
  readonly operations: number;
  readonly faults: number;
  /** The faults and changes by kind, for a run of servers. */
  readonly struck?: FaultCounts | undefined;
  /** The number of simulator events, which indicates the cost of a replay. */
  readonly events: number;
  /** Set if the run used a snapshot, and was not repeated from time zero. */
  readonly isFromSnapshot?: true | undefined;
  /** The run's duration in virtual time. */
  readonly nanos: number;
  /** The failover time, if the run has measured it. */
  readonly failover?: number | undefined;
  /** For the workload `compare`: which commands of the server have succeeded. */
  readonly commands?: CommandUse | undefined;
  /** Set for a batch of native runs. If one has failed, the other fields describe its repetition in virtual time. */
  readonly native?: NativeSummary | undefined;
  /** The anomaly kinds, the reasons for an unknown verdict, or the error of a crash. Absent if the run is valid. */
  readonly kinds?: readonly string[] | undefined;
  /** The symptoms of an invalid run, by which it is grouped into findings. The campaign adds them; a worker does not. */
  readonly causes?: readonly Cause[] | undefined;
  /** A general campaign adds the run's draw, the ms that it took on its thread, and whether it failed without showing anything new. */
  readonly parts?: RunParts | undefined;
  readonly took?: number | undefined;
  readonly isRepeat?: true | undefined;
  /** In a general campaign, the hashes of the behaviours that this run was the first to show. */
  readonly newBehaviours?: readonly number[] | undefined;
  /** Its behaviours that few earlier runs have shown. */
  readonly rareBehaviours?: readonly number[] | undefined;
  /** Whether its new behaviours include a site, or a crash at a site. */
  readonly hasNewSites?: boolean | undefined;
  /** Set if the run ended its workload early, to stay within `Chunk.maxTime`. */
  readonly isShortened?: true | undefined;
  /** Set if a failure ended the run before its final reads. */
  readonly lacksFinalReads?: true | undefined;
  /** Set if the run is a trial of a reduction, and so does not count as a run of the campaign. */
  readonly isTrial?: true | undefined;
  /** Set if that trial has measured the failover time. */
  readonly isProbe?: true | undefined;
  /** Set if that trial has replayed a failure of an earlier campaign. */
  readonly isRecurrence?: true | undefined;
  /** The number of trials, if the run stands for a search. */
  readonly trials?: number | undefined;
  /** Set if a search was stopped before it had confirmed this finding. */
  readonly isUnconfirmed?: true | undefined;
  /** Set if the run crashed because it computed without progress. */
  readonly isHang?: true | undefined;
  /** Set if the run crashed because of a user error. */
  readonly mistake?: true | undefined;
  /** The run's ID in the store, if it was stored. */
  readonly run?: string | undefined;
  /** The rare coverage features of a trial, from which later trials can branch. */
  readonly seen?: RunCoverage | undefined;
}

/** Whether `a` is cheaper to replay than `b`. Ties are broken by name, so that the result does not depend on completion order. */
export function isSmaller(a: RunSummary, b: RunSummary): boolean {
  if (a.isUnconfirmed !== b.isUnconfirmed) return !a.isUnconfirmed;
  if (a.events !== b.events) return a.events < b.events;
  return `${a.testId} ${a.seed} ${a.trial}` < `${b.testId} ${b.seed} ${b.trial}`;
}

/** A run's result, as an executor returns it to the campaign. Plain JSON data. */
export interface RunReport {
  readonly line: RunSummary;
  /** The outcome and history, if the run did not pass. */
  readonly whole?: WholeRun | undefined;
  /** The servers' logs of a run without a verdict. */
  readonly logs?: Logs | undefined;
  /** The fault sites that it reached, if a nemesis watched them. */
  readonly sites?: SiteVisits | undefined;
  /** For a run of servers, its `behavioursOf`. */
  readonly behaviours?: readonly number[] | undefined;
  readonly errors?: readonly SeenError[] | undefined;
  /** If the run was shortened, the time limit with which it replays, in ns. */
  readonly timeLimit?: number | undefined;
  /** The other findings of a search of interleavings. They do not count as runs. */
  readonly further?: readonly RunReport[] | undefined;
  /** For a run of traced servers, where its CPU time went. */
  readonly cpu?: CpuProfile | undefined;
  /** The real duration, in ms. */
  readonly took: number;
}

export interface WholeRun {
  readonly outcome: Outcome;
  /** JSON Lines. */
  readonly history: string;
  readonly logs?: Logs | undefined;
}

/** Performs chunks, on this machine or on others. */
export interface Executor {
  /** Describes the executor's resources for display, such as `2 cores`. */
  readonly where: string;
  /** The maximum number of concurrent chunks. */
  capacity(): number;
  /** The number of chunks that can run at once. Default: half of the capacity. */
  threads?(): number;
  /** Performs a chunk. Returns fewer reports than seeds if it is stopped, and then calls `onStopped` for each run that had begun. */
  perform(chunk: Chunk, onStopped?: (run: StoppedRun) => void): Promise<readonly RunReport[]>;
  /** The longest CPU time for which an active run has made no progress, in ms. Absent if the executor cannot know that. */
  longestStall?(): number;
  /** Whether nothing can perform a chunk now. */
  lacksWorkers?(): boolean;
  /** The progress of the active runs, if they run in this process. */
  activeRuns?(): RunProgress[];
  /** The driver of the searches, if they run in this process. */
  readonly driver?: Pick<Driver, 'trials' | 'deadline'>;
  /** Ends the active chunks at the time limit. They still report every failure that their runs have reached. */
  finish(): Promise<void>;
  /** Stops the active chunks at once. */
  stop(): Promise<void>;
  close(): Promise<void>;
}
