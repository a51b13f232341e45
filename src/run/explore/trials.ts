import type { TestSpec } from '../../core/spec/test-spec.ts';
import { randomOf, type Seed } from '../../core/world/random.ts';
import { Explorer } from './explorer.ts';
import type { Seen } from './seen.ts';
import type { ExploredTest } from './tactics.ts';

/**
 * Number of trials in a round, which are performed in parallel: an eighth of those so far, within these bounds. It doesn't depend on the
 * number of threads, so neither do the draws.
 */
const SHORTEST_ROUND = 8;
const LONGEST_ROUND = 1_024;

/**
 * The trials of a test that is explored, numbered from 0 on. They are drawn in rounds, each led by the coverage of the rounds before it, so the order
 * in which trials of a round end makes no difference.
 */
export class Trials {
  private readonly explorer: Explorer;
  private readonly drawn: TestSpec[] = [];
  /** Coverage of the trials of this round that are over. */
  private readonly seen = new Map<number, Seen | undefined>();
  private begin = 0;

  /** `seeds`: new seeds, one for each of the `runs` that there will be at most. The seed of the test decides what is drawn. */
  constructor(test: ExploredTest, seeds: Iterator<Seed>, runs: number) {
    this.explorer = new Explorer(test, seeds, runs, randomOf(test.spec.seed).fork('explore'));
  }

  /** The number after that of the round's last trial. */
  get end(): number {
    return this.begin + Math.min(LONGEST_ROUND, Math.max(SHORTEST_ROUND, this.begin >> 3));
  }

  /** Whether some trials of the round are over, but not all. */
  get halfway(): boolean {
    return this.seen.size > 0;
  }

  /** The test of a trial in this round. */
  test(trial: number): TestSpec {
    while (this.drawn.length <= trial - this.begin) this.drawn.push(this.explorer.next());
    return this.drawn[trial - this.begin]!;
  }

  /** Whether this is a trial of the round, with its seed. */
  isOf(trial: number, seed: Seed): boolean {
    return trial >= this.begin && trial < this.end && this.test(trial).seed === seed;
  }

  /** Takes the coverage of a trial; returns the part of it that has to be stored. */
  note(trial: number, seen: Seen | undefined): Seen | undefined {
    const rare = seen && this.explorer.moments.withoutFrequent(seen);
    this.seen.set(trial, rare);
    if (this.begin + this.seen.size === this.end) this.endRound();
    return rare;
  }

  private endRound(): void {
    for (const [i, { steering, ...spec }] of this.drawn.entries()) {
      const seen = this.seen.get(this.begin + i);
      if (seen !== undefined && steering !== undefined) this.explorer.note({ ...spec, steering }, seen);
    }
    this.begin = this.end;
    this.drawn.length = 0;
    this.seen.clear();
  }
}
