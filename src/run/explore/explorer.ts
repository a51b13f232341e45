import type { TestSpec } from '../../core/spec/test-spec.ts';
import { MILLISECOND, type Nanos } from '../../core/world/nanos.ts';
import type { RandomStream, Seed } from '../../core/world/random.ts';
import { RareMoments } from './rare-moments.ts';
import type { Seen } from './seen.ts';
import { branched, type ExploredTest, type SteeredSpec, steered } from './tactics.ts';

/**
 * One run in so many is the test as it was written, first the eighth or the last. Only it has the whole load and length, and shows whether
 * enough operations succeed.
 */
const PLAIN_EVERY = 32;
const FIRST_PLAIN = 8;

/** Runs before the first branch, unless there are goals: until then nearly everything is rare. */
const FIRST_BRANCH = 32;

/** Shares of branches among the runs: the usual one, and that while there are goals, or only branches still show new features. */
const SHARE_OF_BRANCHES = 0.25;
const GREAT_SHARE = 0.6;

/** Runs of one kind in a row without a new feature, after which that kind counts as stale. */
const STALE_AFTER = 8;

/** Share of branches that begin before their moment, so that what nearly happened may happen, and how long before at most. */
const SHARE_BEFORE = 0.25;
const LONGEST_BEFORE: Nanos = 200 * MILLISECOND;

/**
 * Draws the runs of an exploration: new seeds that are steered, branches from rare moments of earlier runs, and now and then a plain
 * seed. All draws follow from its random stream and from the coverage of earlier runs.
 */
export class Explorer {
  readonly moments = new RareMoments();
  private readonly test: ExploredTest;
  private readonly seeds: Iterator<Seed>;
  private readonly random: RandomStream;
  private readonly firstPlain: number;
  private drawn = 0;
  /** New seeds, and branches, since the last of each that showed a new feature. */
  private readonly stale = { seeds: 0, branches: 0 };

  /** `seeds`: new seeds, one for each of the `runs` that there will be at most. */
  constructor(test: ExploredTest, seeds: Iterator<Seed>, runs: number, random: RandomStream) {
    this.test = test;
    this.seeds = seeds;
    this.random = random;
    this.firstPlain = Math.min(FIRST_PLAIN, runs);
  }

  /** The next test to perform. */
  next(): TestSpec {
    const { test, random } = this;
    if (++this.drawn % PLAIN_EVERY === this.firstPlain)
      return { ...test.spec, seed: this.seeds.next().value };
    const moment = random.chance(this.shareOfBranches) ? this.moments.choose(random) : undefined;
    if (moment === undefined) return steered(test, this.seeds.next().value, random);
    const before = random.chance(SHARE_BEFORE) ? random.between(0, LONGEST_BEFORE) : 0;
    // The feature was seen within the millisecond after its time.
    const at = Math.max(0, moment.time + MILLISECOND - before);
    return branched(test, moment.run, { at, seed: this.drawn });
  }

  /** Takes the coverage of a run. */
  note(run: SteeredSpec, seen: Seen): void {
    const isNew = this.moments.note(run, seen) > 0;
    const kind = run.steering.branches.length === 0 ? 'seeds' : 'branches';
    this.stale[kind] = isNew ? 0 : this.stale[kind] + 1;
  }

  private get shareOfBranches(): number {
    if (this.moments.hasGoals) return GREAT_SHARE;
    if (this.drawn <= FIRST_BRANCH) return 0;
    const { seeds, branches } = this.stale;
    return seeds >= STALE_AFTER && branches < STALE_AFTER ? GREAT_SHARE : SHARE_OF_BRANCHES;
  }
}
