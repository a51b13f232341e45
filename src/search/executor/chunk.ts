import type { CodeHits } from '../../core/code-coverage/hit-collector.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Seed } from '../../core/world/random.ts';
import type { SiteVisits } from '../../core/world/sites.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import type { SeenError } from '../../run/judging/behaviours.ts';
import type { CostLimit } from '../../run/perform/cost-limit.ts';
import type { CpuProfile } from '../../run/perform/cpu/cpu-profile.ts';
import type { RunProgress } from '../../run/pool/run-progress.ts';
import type { StoppedRun } from '../../run/pool/run-task.ts';
import type { Logs } from '../../store/run-folder.ts';
import type { Driver } from '../driver.ts';
import type { NativeOptions } from '../native/protocol.ts';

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
  /** Set if its runs measure the coverage of the servers' code. */
  readonly measuresCoverage?: boolean | undefined;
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
  /** With `measuresCoverage`, a chunk's first report has the new code of all its runs, if there is any. */
  readonly code?: CodeHits | undefined;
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
