import type { Seed } from '../../core/world/random.ts';
import { type FindFirstFailing, minimize } from './minimize.ts';

/** Number of extra seeds to try for a smaller test, which may need different random choices to fail. */
const OTHER_SEEDS = 20;

/** Number of seeds to try for each candidate if runs are slow. */
export const FEW_SEEDS = 3;

/** Returns `seed`, followed by seeds derived from it. */
export function derivedSeeds(seed: Seed): Seed[] {
  return [seed, ...Array.from({ length: OTHER_SEEDS }, (_, i) => `${seed}/${i + 1}`)];
}

/**
 * Holds the smallest test that shows a failure. Its callers supply lists of smaller candidates, and the first candidate that still
 * fails replaces the test.
 */
export class Reducer<Spec> {
  spec: Spec;
  private readonly firstThatFails: FindFirstFailing<Spec>;

  constructor(first: Spec, firstThatFails: FindFirstFailing<Spec>) {
    this.spec = first;
    this.firstThatFails = firstThatFails;
  }

  /** Returns whether one of the candidates fails. */
  async attempt(candidates: readonly Spec[]): Promise<boolean> {
    return (await this.adoptFirst(candidates)) >= 0;
  }

  /** Attempts the candidates of each new smallest test, until none of them fails. */
  async repeat(candidatesOf: (spec: Spec) => readonly Spec[]): Promise<void> {
    while (await this.attempt(candidatesOf(this.spec)));
  }

  /** Removes as many of the test's `items` as possible. `specWith` builds the test that has only some of them. */
  async minimize<Item>(
    items: readonly Item[],
    specWith: (items: readonly Item[]) => Spec,
    needsSome = false,
  ): Promise<void> {
    await minimize(items, (lists) => this.adoptFirst(lists.map(specWith)), needsSome);
  }

  private async adoptFirst(candidates: readonly Spec[]): Promise<number> {
    const found = await this.firstThatFails(candidates);
    if (found >= 0) this.spec = candidates[found]!;
    return found;
  }
}
