import type { Verdict } from '../../../checkers/checker.ts';
import type { Measurement } from '../../core/code-coverage/measurement.ts';
import { isAssertionReport } from '../../core/faults/invariant.ts';
import type { ThrownInside } from '../../core/function-test/run/failure.ts';
import type { LoadLength } from '../../core/function-test/run/load-meter.ts';
import type { Outcome, ProgramOutput } from '../../core/spec/outcome.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Stall } from '../../core/watchdog/hang.ts';
import type { CrashReport } from '../../core/world/crash-points.ts';
import type { Seed } from '../../core/world/random.ts';
import type { SiteVisits } from '../../core/world/sites.ts';
import type { Judged } from '../../report/record/judged.ts';
import type { Logs } from '../../store/run-folder.ts';
import type { SeenError } from '../judging/behaviours.ts';
import type { RunCoverage } from '../judging/run-coverage.ts';
import type { MutantFate } from '../mutants/fate.ts';
import type { Survey } from '../mutants/survey.ts';
import type { CostLimit } from '../perform/cost-limit.ts';
import type { CpuProfile } from '../perform/cpu/cpu-profile.ts';
import type { Blame } from '../perform/describe-error.ts';
import type { PerformListeners } from '../perform/perform-test.ts';

/**
 * Which runs are stored.
 * - `all`: every run, written while it executes.
 * - `failures`: only runs that did not pass.
 * - `brought`: none. Runs that did not pass return their history in their result instead.
 */
export type Keep = 'all' | 'failures' | 'brought';

/** One spec to run with several seeds. */
export interface SeedRuns {
  /** The test. Its own seed only selects the run whose program output is kept. */
  readonly spec: TestSpec;
  readonly seeds: readonly Seed[];
  /** The last seed of the whole batch, if `seeds` is only a part of it. */
  readonly lastSeed?: Seed | undefined;
  /** The store's directory. */
  readonly store: string;
  readonly keep: Keep;
  /** Whether to skip the remaining seeds after the first violation. */
  readonly untilInvalid?: boolean | undefined;
  /**
   * Whether these runs are trials of a search, which share snapshots with its other runs. A failing trial is not repeated
   * from time zero, so the search must do that before it reports the failure.
   */
  readonly isTrial?: boolean | undefined;
  /** Whether the caller itself repeats a failure from time zero before it reports it, although these runs share only their boot. */
  readonly skipsConfirmation?: boolean | undefined;
  /** Whether these runs neither take nor use snapshots. */
  readonly skipsSnapshots?: boolean | undefined;
  /** With `keep: 'brought'`, whether a passing run returns its history too. */
  readonly bringsHistory?: boolean | undefined;
  /** With `keep: 'brought'`, whether a returned history comes with the servers' logs. */
  readonly bringsLogs?: boolean | undefined;
  /** The outcome of an earlier attempt, usually from a snapshot, which the run must reproduce from time zero. */
  readonly unconfirmed?: Outcome | undefined;
  readonly trialInputs?: PerformListeners['trialInputs'];
  /** The real time that a run of servers in virtual time should not exceed, in ms. It ends its workload early instead. */
  readonly maxTime?: number | undefined;
  /** The time by which such a run should be over, in ms since 1970. No run begins after it. */
  readonly deadline?: number | undefined;
  /** The cost at which such a run is stopped without a verdict, unless its history so far has a violation. */
  readonly costLimit?: CostLimit | undefined;
}

/** The real time that a run which begins now may use, in ms. Undefined if there is no limit. */
export function timeLeftOf({ maxTime, deadline = Number.POSITIVE_INFINITY }: SeedRuns): number | undefined {
  return maxTime === undefined ? undefined : Math.max(0, Math.min(maxTime, deadline - Date.now()));
}

export function isPast(deadline: SeedRuns['deadline']): boolean {
  return deadline !== undefined && Date.now() >= deadline;
}

/** The task of a worker thread. */
export interface RunTask extends SeedRuns {
  /** Whether to judge in a separate thread, because a checker crashed the previous attempt. */
  readonly apart: boolean;
  /** Counters and flags in memory that the worker shares with the pool. The constants below are its indices. */
  readonly signs: Int32Array<SharedArrayBuffer>;
  /** Set if the runs measure code coverage. */
  readonly measurement?: Measurement | undefined;
  /** The memory of the `ProgressMeter` of the current run. */
  readonly meter?: Float64Array<SharedArrayBuffer> | undefined;
}

/** Number of finished runs. */
export const RUNS_DONE = 0;
/** Incremented at the start of each run and at each history event. */
export const HEARTBEAT = 1;
/** Zero, or the `StopLevel` with which the pool wants the worker to stop. */
export const STOP = 2;
/** Incremented by each simulator event and by a timer. This slot and the next form the worker's `THREAD.signs`. */
export const PROGRESS = 3;
/** Nonzero while a finished run is being judged. */
export const JUDGING = 4;
/** The worker's OS thread ID, and its `threadId` in Node. */
export const THREAD_NUMBER = 5;
export const WORKER_ID = 6;
/** The CPU time for which the current run has made no progress, in ms; 0 while it makes progress. */
export const STALLED = 7;
/** Nonzero while the current run has ended its workload or was asked for its prefix, and is being checked or repeated. It may then hold a failure. */
export const CONCLUDING = 8;

/** No further run starts at either level. `finish` lets a concluding run reach its verdict, and checks the prefix of any other run. `abort` does neither. */
export const STOP_LEVELS = { finish: 1, abort: 2 } as const;

export type StopLevel = keyof typeof STOP_LEVELS;

export function newSharedCounters(): Int32Array<SharedArrayBuffer> {
  return new Int32Array(new SharedArrayBuffer(9 * Int32Array.BYTES_PER_ELEMENT));
}

/** Whether the pool has requested a stop. */
export function isStopped(signs: RunTask['signs']): boolean {
  return Atomics.load(signs, STOP) !== 0;
}

/** Whether the current run must end without a verdict. */
export function isAborted(signs: RunTask['signs']): boolean {
  const level = Atomics.load(signs, CONCLUDING) === 0 ? STOP_LEVELS.finish : STOP_LEVELS.abort;
  return Atomics.load(signs, STOP) >= level;
}

/** The result of one run. Plain data. */
export type RunResult = JudgedRun | CrashedRun | StoppedRun;

export interface JudgedRun {
  readonly state: 'judged';
  readonly seed: Seed;
  readonly outcome: Outcome;
  /** The summary for reports. With `keep: 'brought'`, it has no counterexamples. */
  readonly judged: Judged;
  /** The history as JSON Lines. Only with `keep: 'brought'`. */
  readonly history?: string | undefined;
  readonly logs?: Logs | undefined;
  /** For a spec test: the number of operations that succeeded before healing. */
  readonly served?: number | undefined;
  /** In steps for a function test, and in nanoseconds for a workload. */
  readonly loadLength?: LoadLength | undefined;
  /** The milestones that restarted nodes have reached before healing. */
  readonly afterRestart?: readonly string[] | undefined;
  /** The coverage, if the run was steered and found no violation. */
  readonly seen?: RunCoverage | undefined;
  /** The fault sites that it reached, if a nemesis watched them. */
  readonly sites?: SiteVisits | undefined;
  /** With `bringsLogs`, the `behavioursOf` a run of servers. */
  readonly behaviours?: readonly number[] | undefined;
  readonly errors?: readonly SeenError[] | undefined;
  /** For a run of traced servers, where its CPU time went. */
  readonly cpu?: CpuProfile | undefined;
  /** Set if the run ended its workload early because of `maxTime`, or after the budget had stopped it with a violation. */
  readonly isShortened?: true | undefined;
  /** The output of a function test's programs. To limit memory, only the run with the spec's own seed has it. */
  readonly printed?: ProgramOutput | undefined;
  /** In a mutation test, a baseline run has a `survey` of what can be sabotaged, and a mutant has a `fate`. */
  readonly survey?: Survey | undefined;
  readonly fate?: MutantFate | undefined;
  /** The result for a search of crash points. */
  readonly crash?: CrashReport | undefined;
  /** For a search: its other findings, the verdict that states what it has covered, and its number of trials. */
  readonly further?: readonly RunResult[] | undefined;
  readonly searched?: Verdict | undefined;
  readonly trials?: number | undefined;
  /** The error of a function test, for a test runner. Only with `keep: 'brought'`. */
  readonly thrown?: ThrownInside | undefined;
  /** Whether it continued from a snapshot. */
  readonly isFromSnapshot?: boolean | undefined;
  /** The real duration, in ms. */
  readonly took: number;
  /** The run's ID in the store, if it was stored. */
  readonly run: string | undefined;
  /** Why storing the run failed, if it did. */
  readonly notKept: string | undefined;
}

export function isInvalid(result: RunResult | undefined): boolean {
  return result?.state === 'judged' && result.outcome.valid === false;
}

/** Lists results together with the further findings of their searches. */
export function withFurther(results: readonly RunResult[]): RunResult[] {
  return results.flatMap((result) => [result, ...((result.state === 'judged' && result.further) || [])]);
}

/** A run without a verdict, because Momus, the system or the machine failed. */
export interface CrashedRun {
  readonly state: 'crashed';
  readonly seed: Seed;
  readonly error: string;
  readonly blame: Blame;
  /** Whether the watchdog ended the run because it computed without progress. */
  readonly isHang?: boolean | undefined;
  readonly logs?: Logs | undefined;
  /** The run's id in the store, if part of it was kept. */
  readonly run: string | undefined;
}

/** Whether a run crashed on an internal assertion of Momus. */
export function isBroken(result: RunResult): result is CrashedRun {
  return result.state === 'crashed' && isAssertionReport(result.error);
}

/** A run that the user, a time limit or its `costLimit` has stopped. */
export interface StoppedRun {
  readonly state: 'stopped';
  /** Set if it has exceeded its `costLimit`: its real duration, in ms. */
  readonly excessiveCost?: number | undefined;
  /** The counts and the CPU profile of such a run so far. */
  readonly counts?: Outcome['counts'] | undefined;
  readonly cpu?: CpuProfile | undefined;
  /** The servers' logs, if the run had stalled or exceeded that limit. */
  readonly logs?: Logs | undefined;
  readonly seed: Seed;
  /** Set if it was computing without progress. */
  readonly stall?: Stall | undefined;
  readonly run: string | undefined;
}
