import type { TestSpec } from '../../core/spec/test-spec.ts';
import { MILLISECOND } from '../../core/world/nanos.ts';

/** A run may serve this share of the saved number of operations. */
const TOLERANCE = 0.95;

const MAX_STRETCH = 4;

/**
 * Lengthens a recipe until one of its runs serves as many operations as the bug needed. After an edit such as a slower startup, the
 * saved duration may end before a bug that needs a full buffer or a compaction.
 */
export class RecipeLoad {
  /** The factor on the recipe's duration. */
  stretch = 1;
  private needed: number;

  constructor(served = 0) {
    this.needed = served;
  }

  apply(spec: TestSpec): TestSpec {
    if (this.stretch === 1) return spec;
    return { ...spec, timeLimit: Math.ceil((spec.timeLimit * this.stretch) / MILLISECOND) * MILLISECOND };
  }

  /** Receives the operations that a run has served, and returns whether the runs are long enough to count. */
  note(served = this.needed): boolean {
    if (served >= TOLERANCE * this.needed) this.needed = 0;
    else this.stretch = Math.min(MAX_STRETCH, this.stretch * Math.min(2, (1.1 * this.needed) / served));
    return this.needed === 0;
  }
}
