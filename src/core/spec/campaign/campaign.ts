import type { Nanos } from '../../world/nanos.ts';
import type { Seed } from '../../world/random.ts';
import type { ResolvedSpec } from '../resolve.ts';
import type { TestSpec } from '../test-spec.ts';
import type { SeedPlan } from './seed-plan.ts';

/** A set of tests with their seeds, a rule for stopping early, and the expected result. */
export interface Campaign {
  readonly name: string;
  readonly cells: readonly Cell[];
  readonly stop: StopRule;
  /** `valid`: no run may fail. `bugs-found`: each cell with a bug must have a failing run, and all other cells must pass. */
  readonly expect: 'valid' | 'bugs-found';
  /** The variants that a general campaign cannot run with the installed versions, each with the reason. */
  readonly omitted?: readonly string[] | undefined;
}

/** One test of a campaign. */
export interface Cell {
  /** The test. Its seed is replaced by each of `seeds` in turn. */
  readonly resolved: ResolvedSpec;
  readonly seeds: SeedPlan;
  /** In a general campaign, generates a random test for each seed. `resolved` then only names the cell. */
  readonly draw?: ((seed: Seed, guidance?: Guidance) => DrawnTest) | undefined;
  /** In a general campaign, the families of faults on which a run can focus. */
  readonly focuses?: ReadonlyMap<string, Share> | undefined;
  readonly focusOf?: ((seed: Seed) => string) | undefined;
  /** The pairs of families that can share a run, such as `churn + kills`. */
  readonly pairs?: readonly string[] | undefined;
  /** The basic faults that a survey deals, the most dangerous first, such as `power losses on volume`. */
  readonly cards?: readonly string[] | undefined;
  /** In a general campaign, the failover time by which the tests of clusters are scaled. */
  readonly failover?: Failover | undefined;
  /** In a general campaign, whether the runs draw no server settings. */
  readonly keepsConfig?: true | undefined;
  /** The cell's relative share of the campaign's work. Default: 1. */
  readonly weight?: number | undefined;
  /** Whether runs with new coverage are repeated with different faults. The number of runs still equals the number of seeds. */
  readonly explored?: boolean | undefined;
  /** Stops the cell after this many violations. Default: no limit. */
  readonly cellFailures?: number | undefined;
}

/** Each group of focuses has a fixed share of a campaign's time. */
export type Group = 'replication' | 'native' | 'other';

/** A focus's relative share of its group's time. */
export interface Share {
  readonly group: Group;
  readonly weight: number;
}

/** The lessons of earlier runs for the next draw. Without them, a draw depends only on its seed and the failover time. */
export interface Guidance {
  /** The cards that the survey has yet to deal. */
  readonly undealt: ReadonlySet<string>;
  /** The number of finished and active runs with each focus. */
  readonly focused: ReadonlyMap<string, number>;
  /** The ingredients to leave out of runs on one node, and of runs on clusters. */
  readonly avoided: Readonly<Record<'single' | 'cluster', Avoided>>;
}

/** Ingredients to leave out, each with the ID of a failure's cause that needs it. */
export type Avoided = ReadonlyMap<string, string>;

/** The choices behind a run of a general campaign. Plain JSON data. */
export interface RunParts {
  readonly focus: string;
  readonly group: Group;
  /** The families that have nemeses in the run. */
  readonly families: readonly string[];
  /** The families with their roles, such as `kills on filer`. Absent in the runs of releases up to 0.8.0. */
  readonly cards?: readonly string[] | undefined;
  /** The parts that a later draw could leave out, such as `fault kill`. */
  readonly ingredients: readonly string[];
  /** The entries of `Guidance.avoided` that the run has left out. */
  readonly avoided?: Readonly<Record<string, string>> | undefined;
}

export type DrawnTest = ResolvedSpec & {
  readonly parts: RunParts;
  /** False if the run has an avoided ingredient, or lacks the faults of its focus. */
  readonly isSuitable: boolean;
};

/** The failover time of a system. Tests that are drawn before it has been measured use an estimate. */
export interface Failover {
  /** Undefined before the measurement, and if no failover was observed. */
  readonly measured: Nanos | undefined;
  /** The time of each role's groups, in a system with roles. `measured` is the longest. */
  readonly byRole: ReadonlyMap<string, Nanos>;
  /** Measures the time, once. `perform` runs a test, and resolves to undefined if it could not. */
  measure(
    perform: (spec: TestSpec) => Promise<{ readonly failover?: Nanos | undefined } | undefined>,
  ): Promise<void>;
}

/** Limits that end a campaign early. It stops at the first limit that is reached. */
export interface StopRule {
  /** Number of violations and crashes. */
  readonly failures?: number | undefined;
  /** Number of distinct findings that are not already known. */
  readonly distinct?: number | undefined;
  readonly runs?: number | undefined;
  /** Real time. */
  readonly time?: Nanos | undefined;
}
