import { isAssertionReport } from '../../core/faults/invariant.ts';
import type { Outcome, Printed } from '../../core/spec/outcome.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { CrashReport } from '../../core/world/crash-points.ts';
import type { Seed } from '../../core/world/random.ts';
import type { SiteVisits } from '../../core/world/sites.ts';
import type { Judged } from '../../report/record/judged.ts';
import type { Logs } from '../../store/run-folder.ts';
import type { Seen } from '../explore/seen.ts';
import type { Fate } from '../mutate/fate.ts';
import type { Survey } from '../mutate/survey.ts';
import type { Blame } from '../perform/describe-error.ts';

/**
 * The runs that are kept whole: all of them, written while they go on, or only those that aren't valid. `brought`: runs that aren't valid come
 * back whole in their results, and nothing is written.
 */
export type Keep = 'all' | 'failures' | 'brought';

/** One spec under many seeds. */
export interface SeedRuns {
  /** The test. The seed in it only says of which run the output of programs is kept. */
  readonly spec: TestSpec;
  readonly seeds: readonly Seed[];
  /** Folder of the store. */
  readonly store: string;
  readonly keep: Keep;
  /** Whether to leave out the seeds after the first that isn't valid. */
  readonly untilInvalid: boolean;
  /** Whether the process ends after these runs, before V8 has finished optimizing. This changes V8's flags for all threads. */
  readonly isShortBatch?: boolean | undefined;
  /**
   * Whether these are trials of a search, which resemble its other runs and share snapshots with them. A trial that fails is not repeated from
   * time zero, so the search must do that before it reports the failure.
   */
  readonly isTrial?: boolean | undefined;
  /** Whether these runs neither take nor use snapshots. */
  readonly skipsSnapshots?: boolean | undefined;
  /** Whether a run that is `brought` comes back with the logs of its servers. */
  readonly bringsLogs?: boolean | undefined;
}

/** The task of a worker thread. */
export interface RunTask extends SeedRuns {
  /** Whether to judge in another thread than the runs are performed in, because a checker has brought one down before. */
  readonly apart: boolean;
  readonly signs: Int32Array<SharedArrayBuffer>;
}

/** Indices in `signs`, memory that a worker thread and the pool share. First: the number of runs that are over. */
export const RUNS_DONE = 0;
/** Counts runs that begin, and events of histories. */
export const HEARTBEAT = 1;
/** Not 0 once the pool wants the worker to end at the next opportunity. */
export const STOP = 2;
/** Counts events of the simulator, and grows as long as the event loop turns. This sign and the next are `THREAD.signs` of the worker. */
export const PROGRESS = 3;
/** Not 0 while a run that is over is being judged. */
export const JUDGING = 4;
/** Numbers of the worker thread: for the operating system, and for Node. */
export const THREAD_NUMBER = 5;
export const WORKER_ID = 6;

export function newSigns(): Int32Array<SharedArrayBuffer> {
  return new Int32Array(new SharedArrayBuffer(7 * Int32Array.BYTES_PER_ELEMENT));
}

/** Whether the pool wants an end. */
export function isStopped(signs: RunTask['signs']): boolean {
  return Atomics.load(signs, STOP) !== 0;
}

/** The result of one run. Plain data. */
export type RunResult = JudgedRun | CrashedRun | StoppedRun;

export interface JudgedRun {
  readonly state: 'judged';
  readonly seed: Seed;
  readonly outcome: Outcome;
  /** The parts of its record; without proofs where the run came back whole. */
  readonly judged: Judged;
  /** JSON Lines, where the run comes back whole. */
  readonly history?: string | undefined;
  readonly logs?: Logs | undefined;
  /** Coverage, where the run was steered and no violation was found. */
  readonly seen?: Seen | undefined;
  /** The fault sites that it reached, if a nemesis watched them. */
  readonly sites?: SiteVisits | undefined;
  /** Output of its programs; only of a function test with the seed of its spec, since that of all runs would be too much. */
  readonly printed?: Printed | undefined;
  /** In a mutation test: what the unchanged run offers to sabotage, or the result of a mutant. */
  readonly survey?: Survey | undefined;
  readonly fate?: Fate | undefined;
  /** The result for a search of crash points. */
  readonly crash?: CrashReport | undefined;
  /** Whether it continued from a snapshot. */
  readonly isFromSnapshot?: boolean | undefined;
  /** Real time that it took, ms. */
  readonly took: number;
  /** Its id in the store, if it was kept. */
  readonly run: string | undefined;
  /** The reason why it was not kept, though it should have been. */
  readonly notKept: string | undefined;
}

/** A run without a verdict, because Momus, the system or the machine failed. */
export interface CrashedRun {
  readonly state: 'crashed';
  readonly seed: Seed;
  readonly error: string;
  readonly blame: Blame;
  /** The run's id in the store, if part of it was kept. */
  readonly run: string | undefined;
}

/** Whether an assertion of Momus has failed in a run. */
export function isBroken(result: RunResult): result is CrashedRun {
  return result.state === 'crashed' && isAssertionReport(result.error);
}

/** A run that the user has stopped. */
export interface StoppedRun {
  readonly state: 'stopped';
  readonly seed: Seed;
  readonly run: string | undefined;
}
