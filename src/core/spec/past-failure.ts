import type { Nanos } from '../world/nanos.ts';
import { tracesPrograms } from './auto-world.ts';
import type { Recipe } from './recipe.ts';
import type { ScriptedFault } from './script.ts';
import type { TestSpec } from './test-spec.ts';

/** How many of a test's runs failed, each with a different seed. */
export interface FailureRate {
  readonly failed: number;
  readonly runs: number;
}

/** A failure rate, with the CPU time of one run. */
export interface Measurement extends FailureRate {
  readonly cost: Nanos;
}

/** The number of seeds that confirm a fix, for fast runs and for slow runs. */
const FAST_RUN_SEEDS = 100;
const SLOW_RUN_SEEDS = 5;

/** Returns how many runs with other seeds are needed to confirm a fix. */
export function runsToConfirm(spec: TestSpec): number {
  // After a trial, one more seed tries every interleaving of its operations.
  if (spec.trial !== undefined) return 1;
  return spec.world === 'sim' && !tracesPrograms(spec) ? FAST_RUN_SEEDS : SLOW_RUN_SEEDS;
}

/** Passes prove little if the old program would pass as many runs with a higher probability than this. */
const SIGNIFICANCE_LEVEL = 0.05;

/** The number of passing runs that shows a fix of a program with this failure rate. It is infinite if no run has failed. */
export function runsForSignificance({ failed, runs }: FailureRate): number {
  if (failed === 0) return Number.POSITIVE_INFINITY;
  let needed = 0;
  for (let allPass = 1; allPass > SIGNIFICANCE_LEVEL; allPass *= 1 - failed / runs) needed++;
  return needed;
}

/** The patterns of the call at which a fault struck, and of its host's previous call. */
export interface SavedCall {
  readonly call: string;
  readonly after?: string | undefined;
}

/** The host that crashed, and its step, as in `truncate data`. */
export interface SavedCrashPoint {
  readonly host: string;
  readonly action: string;
}

/** The meaning of a spec's times and counters when it failed. Releases up to 0.5.0 did not save these fields. */
export interface Positions {
  /** One entry for each fault that was aimed at a call, in order; null if no call came in time. */
  readonly calls?: readonly (SavedCall | null)[] | undefined;
  /** The sites in the script that the run did not reach, so that the failure does not depend on them. */
  readonly missedSites?: readonly string[] | undefined;
  readonly crashPoint?: SavedCrashPoint | undefined;
  /** The fingerprint of the history before the last branch point. */
  readonly beforeBranch?: string | undefined;
}

/** Facts about a failed run, as a baseline for comparing a changed program. */
export interface PastFailure extends Positions {
  /** The stamp of the release that recorded the failure and measured its rate. */
  readonly semantics?: number | undefined;
  /** The distinct kinds of anomaly that the run showed. */
  readonly anomalies: readonly string[];
  /** The normalized errors of its crashes and failed assertions. */
  readonly errors?: readonly string[] | undefined;
  /** The symptoms of its stale reads, which may have shown lost data. Releases up to 0.10.0 did not save them. */
  readonly symptoms?: readonly string[] | undefined;
  /** The test from which to draw new runs. Releases up to 0.7.0 did not save it. */
  readonly recipe?: Recipe | undefined;
  /** The program's failure rate at that time, if it was measured. With a recipe, it is the recipe's rate. */
  readonly rate?: FailureRate | undefined;
  /** The CPU time of one run of the recipe. */
  readonly cost?: Nanos | undefined;
  /** The fewest successful operations in a run of the recipe that showed the bug. */
  readonly served?: number | undefined;
  /** Sets of milestones that restarted nodes reached in failing runs of the recipe, such as `db: response`. */
  readonly afterRestart?: readonly (readonly string[])[] | undefined;
  /** How the script fared under other seeds. */
  readonly script?: Measurement | undefined;
  /** A digest of the spec from which `momus save` shrank this test. */
  readonly source?: string | undefined;
  /** The injected faults, if they were recorded. */
  readonly faults?: readonly ScriptedFault[] | undefined;
}
