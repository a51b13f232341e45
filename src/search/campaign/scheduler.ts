import type { CampaignTest, Group, Guidance } from '../../core/spec/campaign/campaign.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import type { Chunk } from '../executor/chunk.ts';
import { nextInSurvey, runsLeftInSurvey, type ScenarioRuns } from './general/survey.ts';
import { type Learned, testKeyOf } from './learned/learned.ts';
import { TestRuns } from './test-runs.ts';

/** A run of a campaign file that only repeats findings costs this many runs. Its test continues, because a test with one bug often has more. */
const REPEAT_COST = 4;

/** The share of a cluster's runs, by time, that test its replication protocol. */
const REPLICATION_SHARE = 0.7;

/** The share of the remaining time that goes to native runs. */
const NATIVE_SHARE = 1 / 3;

/** The share of the costs so far that the next campaign inherits. A scenario that was added later thus need not catch up for long. */
const INHERITED_SHARE = 0.8;

/** The work of one scenario in one test. A test of a campaign file has a single account. */
interface Account extends ScenarioRuns {
  readonly test: TestRuns;
  /** The `testKeyOf` the test. */
  readonly key: string;
  runs: number;
  group: Group;
  /** In ms for a general campaign, and in runs for a campaign file. */
  cost: number;
  /** The inherited cost of earlier campaigns, in ms. */
  readonly earlierCost: number;
  /** The part of `cost` that the survey has used. Its swarms have the faults of every group, so the groups' shares ignore it. */
  surveyCost: number;
  /** The runs that are in progress or have no known time. Each counts as an average run. */
  estimated: number;
}

/** Chooses the next run of a campaign. After the survey, that is the group, then the scenario, and then the test that is furthest behind its share. */
export class Scheduler {
  /** By test ID. */
  private readonly tests = new Map<string, TestRuns>();
  private readonly accounts: Account[] = [];
  private readonly shares: Readonly<Record<Group, number>>;
  /** The time that all recorded runs took on their threads, in ms. */
  runTime = 0;
  private readonly timed = { runs: 0, took: 0 };
  private readonly hasPredecessor: boolean;

  /** `withTriedSites` adds the trials of earlier runs at sites to the spec of a chunk. */
  constructor(
    tests: ReadonlyMap<string, CampaignTest>,
    withTriedSites = (spec: TestSpec) => spec,
    earlierCosts?: Learned['costs'],
  ) {
    this.hasPredecessor = earlierCosts !== undefined;
    for (const [id, declared] of tests) {
      const test = new TestRuns(id, declared, withTriedSites);
      const key = testKeyOf(declared.resolved.spec);
      this.tests.set(id, test);
      for (const [scenario, { group, weight }] of test.scenarios)
        this.accounts.push({
          test,
          key,
          scenario,
          group,
          weight: weight * (declared.weight ?? 1),
          runs: 0,
          cost: 0,
          earlierCost: earlierCosts?.[key]?.[scenario] ?? 0,
          surveyCost: 0,
          estimated: 0,
        });
    }
    this.shares = groupShares([...tests.values()]);
  }

  /** Returns a chunk of at most `maxRuns` seeds, or undefined if no run can begin now. In a general campaign, a chunk is a single run. */
  next(maxRuns: number, threads: number, guidance?: Guidance): Chunk | undefined {
    const ready = this.ready();
    const inSurvey = guidance && nextInSurvey(ready, guidance.pendingFaults, this.hasPredecessor);
    if (inSurvey) for (const account of this.accounts) account.surveyCost = account.cost;
    const best =
      inSurvey ??
      (guidance && ready.find(({ test, scenario }) => test.suits(scenario, guidance))) ??
      ready[0];
    if (best === undefined) return undefined;
    // Towards the end, chunks get smaller, so that each thread still gets several.
    const chunk = best.test.take(best.scenario, Math.min(maxRuns, Math.ceil(this.left / (2 * threads))));
    best.estimated += chunk.seeds.length;
    best.runs += chunk.seeds.length;
    return chunk;
  }

  /** Whether a run of the survey has yet to begin. */
  isSurveying(pendingFaults: ReadonlySet<string>): boolean {
    return nextInSurvey(this.ready(), pendingFaults, this.hasPredecessor) !== undefined;
  }

  /** Estimates the runs that the survey has yet to begin. */
  runsLeftInSurvey(pendingFaults: readonly string[]): number {
    return runsLeftInSurvey(this.accounts, pendingFaults, this.hasPredecessor);
  }

  /** The costs that the next campaign inherits. */
  get learned(): Learned['costs'] {
    const costs: Record<string, Record<string, number>> = {};
    for (const { key, scenario, cost, earlierCost } of this.accounts)
      (costs[key] ??= {})[scenario] = Math.ceil(INHERITED_SHARE * (earlierCost + cost));
    return costs;
  }

  /** Removes the provisional charge of a chunk that has finished or failed. Any of its runs that was not recorded is handed out again. */
  release(chunk: Chunk): void {
    const test = this.tests.get(chunk.testId)!;
    test.release(chunk);
    const account = this.accountOf(test, chunk.seeds[0]!);
    account.estimated -= chunk.seeds.length;
    account.runs -= chunk.seeds.length;
  }

  /**
   * Charges a finished run, and returns the summary to store. Returns undefined if the run is not part of the campaign, or was already
   * recorded. `took` is in ms. `isRepeat` means that the run has failed, but has shown nothing new.
   */
  record(summary: RunSummary, took?: number, isRepeat = false): RunSummary | undefined {
    const test = this.tests.get(summary.testId);
    const stored = test?.record(summary, took);
    if (test === undefined || stored === undefined) return undefined;
    const account = this.accountOf(test, summary.seed);
    account.runs++;
    this.runTime += took ?? 0;
    if (summary.native?.unavailable !== undefined) account.group = 'other';
    if (!test.isGeneral) account.cost += (summary.trials ?? 1) * (isRepeat ? REPEAT_COST : 1);
    else if (!took) account.estimated++;
    else {
      account.cost += took;
      this.timed.runs++;
      this.timed.took += took;
    }
    return stored;
  }

  /** An upper bound of the runs that are left; infinite if the seeds have no end. */
  get left(): number {
    return [...this.tests.values()].reduce((sum, { left }) => sum + left, 0);
  }

  /** The number of tests that have made all their runs, or have found their failures. */
  get testsDone(): number {
    return [...this.tests.values()].filter(({ left }) => left === 0).length;
  }

  /** Whether a test may end before its seeds do, so that the number of runs left is unknown. */
  get mayEndEarly(): boolean {
    return [...this.tests.values()].some(({ mayEndEarly }) => mayEndEarly);
  }

  /** The accounts that can begin a run, most deserving first. Ties go to the earlier account. */
  private ready(): Account[] {
    const { accounts, shares, timed } = this;
    const average = timed.runs === 0 ? 1 : timed.took / timed.runs;
    const costOf = ({ cost, earlierCost, estimated }: Account) => earlierCost + cost + estimated * average;
    /** For each account, the cost per weight of all accounts with the same key. */
    const usageBy = (
      keyOf: (account: Account) => unknown,
      weightOf?: (account: Account) => number,
      chargeOf = costOf,
    ): number[] => {
      const sums = new Map<unknown, { cost: number; weight: number }>();
      const sumOfEach = accounts.map((account) => {
        // Half of the coming run counts too, so that a short campaign begins with the highest weights.
        const sum = sums.get(keyOf(account)) ?? { cost: average / 2, weight: 0 };
        sum.cost += chargeOf(account);
        sum.weight = weightOf?.(account) ?? sum.weight + account.weight;
        sums.set(keyOf(account), sum);
        return sum;
      });
      return sumOfEach.map(({ cost, weight }) => cost / weight);
    };
    const groups = usageBy(
      ({ group }) => group,
      ({ group }) => shares[group],
      (account) => costOf(account) - account.surveyCost - account.earlierCost,
    );
    const scenarios = usageBy(({ scenario }) => scenario);
    // A short campaign has fewer runs than accounts, so a test's other runs in the group count too.
    const tests = usageBy(({ test, group }) => test.id + group);
    const own = accounts.map((account, i) => costOf(account) / account.weight + tests[i]!);
    return [...accounts.keys()]
      .sort((a, b) => groups[a]! - groups[b]! || scenarios[a]! - scenarios[b]! || own[a]! - own[b]!)
      .map((i) => accounts[i]!)
      .filter(({ test, scenario }) => test.mayBegin(scenario));
  }

  private accountOf(test: TestRuns, seed: RunSummary['seed']): Account {
    const scenario = test.scenarioOf(seed);
    return this.accounts.find((account) => account.test === test && account.scenario === scenario)!;
  }
}

function groupShares(tests: readonly CampaignTest[]): Record<Group, number> {
  const weightOf = (some: readonly CampaignTest[]) => some.reduce((sum, { weight = 1 }) => sum + weight, 0);
  const testsWith = (wanted: Group) =>
    tests.filter(({ scenarios }) => [...(scenarios?.values() ?? [])].some(({ group }) => group === wanted));
  const replication = (REPLICATION_SHARE * weightOf(testsWith('replication'))) / weightOf(tests);
  const native = testsWith('native').length > 0 ? NATIVE_SHARE * (1 - replication) : 0;
  return { replication, native, other: 1 - replication - native };
}
