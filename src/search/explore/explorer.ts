import type { TestSpec } from '../../core/spec/test-spec.ts';
import { MILLISECOND } from '../../core/world/nanos.ts';
import type { RandomStream, Seed } from '../../core/world/random.ts';
import { RareMoments } from './rare-moments.ts';
import { branched, type ExploredTest, steered } from './tactics.ts';

/**
 * Every 32nd run uses the test unchanged, starting with run 8 (or the last run of a shorter search). Only these plain runs
 * have the full load and duration, so only they check that enough operations succeed.
 */
const PLAIN_EVERY = 32;
const FIRST_PLAIN = 8;

/** Fraction of runs that branch from a rare goal, while there is one. */
const SHARE_OF_GOALS = 0.5;

/** Fraction of the other runs that branch from any other rare moment. */
const SHARE_OF_BRANCHES = 0.25;

/**
 * Chooses the runs of an exploration: steered runs with new seeds, branches from rare moments of earlier runs, and an
 * occasional plain run. The choices depend only on the random stream and on the coverage of earlier runs.
 */
export class Explorer {
  readonly moments = new RareMoments();
  private readonly test: ExploredTest;
  private readonly seeds: Iterator<Seed>;
  private readonly random: RandomStream;
  private readonly firstPlain: number;
  private drawn = 0;

  /** `seeds` must supply up to `runs` new seeds. */
  constructor(test: ExploredTest, seeds: Iterator<Seed>, runs: number, random: RandomStream) {
    this.test = test;
    this.seeds = seeds;
    this.random = random;
    this.firstPlain = Math.min(FIRST_PLAIN, runs);
  }

  /** Returns the spec of the next run. */
  next(): TestSpec {
    const { test, random, moments } = this;
    const { inform = (spec) => spec } = test;
    if (++this.drawn % PLAIN_EVERY === this.firstPlain)
      return { ...test.spec, seed: this.seeds.next().value };
    const moment =
      (random.chance(SHARE_OF_GOALS) && moments.choose('goals', random)) ||
      (random.chance(SHARE_OF_BRANCHES) && moments.choose('others', random));
    if (!moment) return inform(steered(test, this.seeds.next().value, random));
    // Feature times are rounded down to milliseconds, so add 1 ms to be sure that the feature has occurred.
    return branched(test, moment.run, { at: moment.time + MILLISECOND, seed: this.drawn });
  }
}
