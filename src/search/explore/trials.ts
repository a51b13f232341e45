import type { TestSpec } from '../../core/spec/test-spec.ts';
import { randomOf, type Seed } from '../../core/world/random.ts';
import type { RunCoverage } from '../../run/judging/run-coverage.ts';
import { Explorer } from './explorer.ts';
import type { ExploredTest } from './tactics.ts';

/**
 * Bounds on the size of a round, whose trials run in parallel. A round has an eighth as many trials as have run so far. The
 * size does not depend on the number of threads, so the search does not either.
 */
const SHORTEST_ROUND = 8;
const LONGEST_ROUND = 1_024;

/**
 * The trials of an exploration, numbered from 0. They are chosen in rounds, using only the coverage of earlier rounds, so
 * the order in which a round's trials finish does not matter.
 */
export class Trials {
  private readonly explorer: Explorer;
  private readonly specs: TestSpec[] = [];
  /** Coverage of the finished trials of this round. */
  private readonly seen = new Map<number, RunCoverage | undefined>();
  private begin = 0;

  /** `seeds` must supply up to `runs` new seeds. The test's own seed determines all other choices. */
  constructor(test: ExploredTest, seeds: Iterator<Seed>, runs: number) {
    this.explorer = new Explorer(test, seeds, runs, randomOf(test.spec.seed).fork('explore'));
  }

  /** The exclusive end of the current round's trial numbers. */
  get end(): number {
    return this.begin + Math.min(LONGEST_ROUND, Math.max(SHORTEST_ROUND, this.begin >> 3));
  }

  /** Whether the current round is partly finished. */
  get halfway(): boolean {
    return this.seen.size > 0;
  }

  /** Returns the spec of a trial in the current round. */
  test(trial: number): TestSpec {
    while (this.specs.length <= trial - this.begin) this.specs.push(this.explorer.next());
    return this.specs[trial - this.begin]!;
  }

  /** Whether `trial` belongs to the current round and has this seed. */
  isOf(trial: number, seed: Seed): boolean {
    return trial >= this.begin && trial < this.end && this.test(trial).seed === seed;
  }

  /** Records the coverage of a trial. Returns its rare features, which are all that needs to be stored. */
  note(trial: number, seen: RunCoverage | undefined): RunCoverage | undefined {
    const rare = seen && this.explorer.moments.withoutFrequent(seen);
    this.seen.set(trial, rare);
    if (this.begin + this.seen.size === this.end) this.endRound();
    return rare;
  }

  private endRound(): void {
    for (const [i, { steering, ...spec }] of this.specs.entries()) {
      const seen = this.seen.get(this.begin + i);
      if (seen !== undefined && steering !== undefined)
        this.explorer.moments.note({ ...spec, steering }, seen);
    }
    this.begin = this.end;
    this.specs.length = 0;
    this.seen.clear();
  }
}
