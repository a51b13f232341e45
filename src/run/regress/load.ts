import type { TestSpec } from '../../core/spec/test-spec.ts';
import { MILLISECOND } from '../../core/world/nanos.ts';

/** The least factor by which a short run lengthens the recipe. */
const GROWTH = 1.1;

const MAX_STRETCH = 4;

/**
 * Lengthens a recipe until its runs serve as many operations as the bug needed. After an edit such as a slower startup, the
 * saved duration may end before a bug that needs a full buffer or a compaction.
 */
export class RecipeLoad {
  /** The factor on the recipe's duration. */
  stretch = 1;
  private readonly needed: number;
  private hasSufficed = false;

  constructor(served = 0) {
    this.needed = served;
  }

  apply(spec: TestSpec): TestSpec {
    if (this.stretch === 1) return spec;
    return { ...spec, timeLimit: Math.ceil((spec.timeLimit * this.stretch) / MILLISECOND) * MILLISECOND };
  }

  /** Receives the operations that a run has served, and returns whether it was long enough to count. */
  note(served = this.needed): boolean {
    const isEnough = served >= this.needed;
    this.hasSufficed ||= isEnough;
    // Once the duration has sufficed, a much shorter run is an outlier.
    const factor = this.hasSufficed ? GROWTH : Math.min(2, (GROWTH * this.needed) / served);
    if (!isEnough) this.stretch = Math.min(MAX_STRETCH, this.stretch * factor);
    return isEnough;
  }
}
