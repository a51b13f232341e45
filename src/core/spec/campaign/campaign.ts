import type { Nanos } from '../../world/nanos.ts';
import type { Seed } from '../../world/random.ts';
import type { ResolvedSpec } from '../resolve.ts';
import type { SeedPlan } from './seed-plan.ts';

/** Many tests with their seeds, the rule that ends them early, and the expected result. */
export interface Campaign {
  readonly name: string;
  readonly cells: readonly Cell[];
  readonly stop: StopRule;
  /** `valid`: no run may fail; `bugs-found`: a run of each cell with a bug must, and no run of another may. */
  readonly expect: 'valid' | 'bugs-found';
}

/** One test of a campaign. */
export interface Cell {
  /** The test; its seed is replaced by those of the plan. */
  readonly resolved: ResolvedSpec;
  readonly seeds: SeedPlan;
  /** Draws the test for one seed, in a general campaign; `resolved` then only names the cell. */
  readonly draw?: ((seed: Seed) => ResolvedSpec) | undefined;
  /** Its share of the runs while the cells advance together. Default: 1. */
  readonly weight?: number | undefined;
  /** Whether runs that showed something new are repeated with changed faults; there are as many runs as seeds, some of which come again. */
  readonly explored?: boolean | undefined;
  /** Ends after so many violations; absent: only with its seeds. */
  readonly cellFailures?: number | undefined;
}

/** When a campaign ends before its seeds do: at whatever comes first. */
export interface StopRule {
  /** Violations and crashes. */
  readonly failures?: number | undefined;
  /** Findings that are not known. */
  readonly distinct?: number | undefined;
  readonly runs?: number | undefined;
  /** Of real time. */
  readonly time?: Nanos | undefined;
}
