import type { CampaignTest, Guidance, Share } from '../../core/spec/campaign/campaign.ts';
import { positionOf, type SeedPlan, seedAt, seedCount } from '../../core/spec/campaign/seed-plan.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Seed } from '../../core/world/random.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import { declaredCrashLimit } from '../crash-points/search.ts';
import type { Chunk } from '../executor/chunk.ts';
import { Trials } from '../explore/trials.ts';
import { NATIVE } from './general/scenarios.ts';
import { Positions } from './positions.ts';

/** Time that a chunk should take, ms: long enough that its transport doesn't count, short enough to share the work well. */
const CHUNK_TIME = 500;
const MAX_RUNS = 200;
/** Runs of a chunk before the time of a run is known, and in a test that ends at a failure, which wastes the runs after it. */
const FEW_RUNS = 4;

/**
 * Hands out the runs of one test in chunks. Every run is handed out once, and again only if its chunk was released without its
 * result. A run's position is the index of its seed, or of its trial if the test is explored.
 */
export class TestRuns {
  /** The scenarios, each with its share of the test's work, in the order of their first seeds. */
  readonly scenarios: ReadonlyMap<string, Share>;
  readonly scenarioOf: (seed: Seed) => string;
  readonly id: string;
  readonly faults: CampaignTest['faults'];
  private readonly test: CampaignTest;
  private readonly inform: (spec: TestSpec) => TestSpec;
  private readonly count: number;
  private readonly done = new Positions();
  private readonly underWay = new Positions();
  /** For each scenario, a position below which all of its runs have been handed out. */
  private readonly cursors = new Map<string, number>();
  private readonly trials: Trials | undefined;
  private runs = 0;
  private failures = 0;
  /** The runs that were timed, and their total duration in ms. */
  private readonly timed = { runs: 0, took: 0 };

  constructor(id: string, test: CampaignTest, inform: (spec: TestSpec) => TestSpec) {
    const { resolved, seeds, explored } = test;
    this.id = id;
    this.test = test;
    this.faults = test.faults;
    this.inform = inform;
    this.count = seedCount(seeds);
    this.scenarioOf = test.scenarioOf ?? (() => '');
    const scenarios = [...(test.scenarios ?? new Map<string, Share>([['', { group: 'other', weight: 1 }]]))];
    this.scenarios = new Map(scenarios.sort(([a], [b]) => this.nextPosition(a) - this.nextPosition(b)));
    const spec = { ...resolved.spec, seed: seedAt(seeds, 0)! };
    this.trials = explored
      ? new Trials({ ...resolved, spec, inform }, seedsOf(seeds), this.count)
      : undefined;
  }

  /** Whether each seed draws a test of its own, as in a general campaign. */
  get isGeneral(): boolean {
    return this.test.draw !== undefined;
  }

  /** An upper bound of the runs that are left. */
  get left(): number {
    const { test, count, runs, failures, trials } = this;
    if (failures < (test.maxFailures ?? Number.POSITIVE_INFINITY)) return count - runs;
    // A round that has begun is finished, so that the trials do not depend on the number of threads.
    return trials?.halfway ? Math.min(count, trials.end) - runs : 0;
  }

  get mayEndEarly(): boolean {
    return this.test.maxFailures !== undefined && this.left > 0;
  }

  /** Whether a run of this scenario can begin now. */
  mayBegin(scenario: string): boolean {
    const { test, count, underWay, trials } = this;
    // A test that ends at a failure has one chunk at a time, so that its seeds do not depend on the number of threads.
    if (trials === undefined && test.maxFailures !== undefined && underWay.size > 0) return false;
    return this.left > underWay.size && this.nextPosition(scenario) < (trials?.end ?? count);
  }

  /** Whether the next run of a scenario can do without the avoided ingredients. */
  suits(scenario: string, guidance: Guidance): boolean {
    const { draw, seeds } = this.test;
    if (scenario === NATIVE || Object.values(guidance.avoided).every(({ size }) => size === 0)) return true;
    return draw!(seedAt(seeds, this.nextPosition(scenario))!, guidance).isSuitable;
  }

  /** Begins at most `maxRuns` runs of a scenario. In a general campaign, the caller draws the chunk's spec. */
  take(scenario: string, maxRuns: number): Chunk {
    const { id, test, trials, inform } = this;
    const crashLimit = declaredCrashLimit(test.resolved);
    const isSearch = (crashLimit ?? test.resolved.spec.interleave) !== undefined;
    const size =
      trials !== undefined || this.isGeneral || isSearch ? 1 : Math.max(1, Math.min(maxRuns, this.chunkSize));
    const positions: number[] = [];
    while (positions.length < size && this.nextPosition(scenario) < this.count) {
      positions.push(this.nextPosition(scenario));
      this.underWay.add(positions.at(-1)!);
    }
    if (trials !== undefined) {
      const spec = trials.test(positions[0]!);
      // A test's own crash points are searched in the runs that are not steered.
      const search = crashLimit !== undefined && spec.steering === undefined && { crashLimit };
      return {
        testId: id,
        spec,
        seeds: [spec.seed],
        untilInvalid: false,
        trial: positions[0]! + 1,
        ...search,
      };
    }
    const seeds = positions.map((position) => seedAt(test.seeds, position)!);
    return {
      testId: id,
      spec: inform(test.resolved.spec),
      seeds,
      untilInvalid: test.maxFailures === this.failures + 1,
      ...(crashLimit && { crashLimit }),
      ...(scenario === NATIVE && {
        native: { parameters: test.resolved.spec.systemParameters, keepsConfig: test.keepsConfig, seen: [] },
      }),
      // A run that fails is repeated from time zero.
      ...(this.isGeneral && { skipsSnapshots: 2 * this.failures > this.runs + 1 }),
    };
  }

  release({ seeds, trial }: Chunk): void {
    for (const seed of seeds) {
      const position = trial === undefined ? positionOf(this.test.seeds, seed)! : trial - 1;
      this.underWay.delete(position);
      if (!this.done.has(position)) this.cursors.clear();
    }
  }

  /** Counts a finished run, and returns the line to store; undefined if the run is no part of the test, or was counted before. */
  record(line: RunSummary, took: number | undefined): RunSummary | undefined {
    const position = this.positionOf(line);
    if (position === undefined || !this.done.add(position)) return undefined;
    this.runs++;
    if (line.valid === false) this.failures++;
    if (took !== undefined) {
      this.timed.runs++;
      this.timed.took += took;
    }
    const seen = this.trials?.note(position, line.seen);
    return seen === undefined ? line : { ...line, seen };
  }

  private get chunkSize(): number {
    const { runs, took } = this.timed;
    if (runs === 0 || this.test.maxFailures !== undefined) return FEW_RUNS;
    return Math.min(MAX_RUNS, Math.floor((CHUNK_TIME * runs) / took));
  }

  /** The first position of a scenario that is neither done nor in progress. It is `count` or more if there is none. */
  private nextPosition(scenario: string): number {
    const firstFree = (from: number) => Positions.firstOutside([this.done, this.underWay], from);
    let position = firstFree(this.cursors.get(scenario) ?? 0);
    while (position < this.count && this.scenarioOf(seedAt(this.test.seeds, position)!) !== scenario)
      position = firstFree(position + 1);
    this.cursors.set(scenario, position);
    return position;
  }

  private positionOf({ seed, trial }: RunSummary): number | undefined {
    const { test, trials, count } = this;
    if (trials === undefined) return positionOf(test.seeds, seed);
    return trial !== undefined && trial <= count && trials.isOf(trial - 1, seed) ? trial - 1 : undefined;
  }
}

function* seedsOf(seeds: SeedPlan): Generator<Seed, never> {
  for (let position = 0; ; position++) yield seedAt(seeds, position)!;
}
