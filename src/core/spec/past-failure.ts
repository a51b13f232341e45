import { tracesPrograms } from './auto-world.ts';
import type { ScriptedFault } from './script.ts';
import type { TestSpec } from './test-spec.ts';

/** How often a test failed, each time with another seed. */
export interface FailureRate {
  readonly failed: number;
  readonly runs: number;
}

/** Seeds that confirm a fix, for fast and for slow runs. */
const MANY = 100;
const FEW = 5;

/** Number of runs under other seeds that confirm a fix. */
export function runsToConfirm(spec: TestSpec): number {
  return spec.world === 'sim' && !tracesPrograms(spec) ? MANY : FEW;
}

/** Facts about a failed run, with which a changed program is compared. */
export interface PastFailure {
  /** The kinds of anomaly that it showed, each once; empty where it showed none. */
  readonly anomalies: readonly string[];
  /** Failure rate of the program at that time; undefined where it was not measured. */
  readonly rate?: FailureRate | undefined;
  /** The faults that were injected; undefined where they were not recorded. */
  readonly faults?: readonly ScriptedFault[] | undefined;
}
