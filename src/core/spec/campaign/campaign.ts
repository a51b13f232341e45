import type { Nanos } from '../../world/nanos.ts';
import type { Seed } from '../../world/random.ts';
import type { ResolvedSpec } from '../resolve.ts';
import type { TestSpec } from '../test-spec.ts';
import type { SeedPlan } from './seed-plan.ts';

/** A set of tests with their seeds, a rule for stopping early, and the expected result. */
export interface Campaign {
  readonly name: string;
  readonly tests: readonly CampaignTest[];
  readonly stop: StopRule;
  /** `valid`: no run may fail. `bugs-found`: each test with a bug must have a failing run, and all other tests must pass. */
  readonly expect: 'valid' | 'bugs-found';
  /** The cluster sizes that the user has chosen for a general campaign. */
  readonly sizes?: readonly number[] | undefined;
  /** The directory of the release from which a general campaign tests upgrades. */
  readonly upgradeFrom?: string | undefined;
  /** The variants that a general campaign cannot run with the installed versions, each with the reason. */
  readonly omitted?: readonly string[] | undefined;
  /** General campaigns with the same series differ only in their seeds and budgets, and learn from each other. */
  readonly series?: string | undefined;
}

/** One test of a campaign. */
export interface CampaignTest {
  /** The test. Its seed is replaced by each of `seeds` in turn. */
  readonly resolved: ResolvedSpec;
  readonly seeds: SeedPlan;
  /** In a general campaign, generates a random test for each seed. `resolved` then only names the test. */
  readonly draw?: ((seed: Seed, guidance?: Guidance) => DrawnTest) | undefined;
  /** In a general campaign, the scenarios that suit the test. Each seed has one. */
  readonly scenarios?: ReadonlyMap<string, Share> | undefined;
  readonly scenarioOf?: ((seed: Seed) => string) | undefined;
  /** The pairs of fault types that can share a run, such as `churn + kills`. */
  readonly pairs?: readonly string[] | undefined;
  /** The fault types that the survey tries on each role, the most dangerous first, such as `power losses on volume`. */
  readonly faults?: readonly string[] | undefined;
  /** In a general campaign, the failover time by which the tests of clusters are scaled. */
  readonly failover?: Failover | undefined;
  /** In a general campaign, whether the runs draw no server settings. */
  readonly keepsConfig?: true | undefined;
  /** The test's relative share of the campaign's work. Default: 1. */
  readonly weight?: number | undefined;
  /** Whether runs with new coverage are repeated with different faults. The number of runs still equals the number of seeds. */
  readonly explored?: boolean | undefined;
  /** Stops the test after this many violations. Default: no limit. */
  readonly maxFailures?: number | undefined;
}

/** Each group of scenarios has a fixed share of a campaign's time. */
export type Group = 'replication' | 'native' | 'other';

/** A scenario's relative share of its group's time. */
export interface Share {
  readonly group: Group;
  readonly weight: number;
}

/** The lessons of earlier runs for the next draw. Without them, a draw depends only on its seed and the failover time. */
export interface Guidance {
  /** The entries of `CampaignTest.faults` that the survey has yet to try. */
  readonly pendingFaults: ReadonlySet<string>;
  /** The number of finished and active runs with each scenario. */
  readonly scenarioRuns: ReadonlyMap<string, number>;
  /** The number of runs with each scenario in earlier campaigns. */
  readonly earlierScenarioRuns?: Readonly<Record<string, number>> | undefined;
  /** If the servers start slowly: returns the number of the boot that the next run with this `RunParts.boot` shares. */
  readonly bootOf?: ((boot: string) => number) | undefined;
  /** The ingredients to leave out of runs on one node, and of runs on clusters. */
  readonly avoided: Readonly<Record<'single' | 'cluster', Avoided>>;
}

/** Ingredients to leave out, each with the ID of a failure's cause that needs it. */
export type Avoided = ReadonlyMap<string, string>;

/** The choices behind a run of a general campaign. Plain JSON data. */
export interface RunParts {
  readonly scenario: string;
  readonly group: Group;
  /** The scenario and the fault types that have nemeses in the run, with their roles, such as `kills on filer`. */
  readonly faults: readonly string[];
  /** The parts that a later draw could leave out, such as `fault kill`. */
  readonly ingredients: readonly string[];
  /** For servers that start slowly, names the runs that can share a boot: those of one test, on a cluster or not. */
  readonly boot?: string | undefined;
  /** The entries of `Guidance.avoided` that the run has left out. */
  readonly avoided?: Readonly<Record<string, string>> | undefined;
}

export type DrawnTest = ResolvedSpec & {
  readonly parts: RunParts;
  /** False if the run has an avoided ingredient, or lacks the faults of its scenario. */
  readonly isSuitable: boolean;
};

/** The failover time of a system. Tests that are drawn before it has been measured use an estimate. */
export interface Failover {
  /** Undefined before the measurement, and if no failover was observed. */
  readonly measured: Nanos | undefined;
  /** The time of each role's groups, in a system with roles. `measured` is the longest. */
  readonly byRole: ReadonlyMap<string, Nanos>;
  /** Measures the time, once, before the run `next`. `perform` runs a test, and resolves to undefined if it could not. */
  measure(
    perform: (spec: TestSpec) => Promise<{ readonly failover?: Nanos | undefined } | undefined>,
    next?: TestSpec,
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
