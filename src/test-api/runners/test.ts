import type { TestFunction, TestOptions } from '../../core/function-test/test-file/declared-tests.ts';
import type { Counts } from '../../core/world/function-tests.ts';
import type { Seed } from '../../core/world/random.ts';

export type { TestFunction, TestOptions } from '../../core/function-test/test-file/declared-tests.ts';

/** Declares a test by its name, options and function. */
export interface Declare {
  (name: string, act: TestFunction): void;
  // biome-ignore lint/complexity/noBannedTypes: a test without parameters has none
  <P extends Counts = {}>(name: string, options: TestOptions<P>, act: TestFunction<P>): void;
}

/** The type of `test`: declares function tests, with `each`, `only`, `skip` and `todo`. */
export interface Test extends DeclareEach {
  /** Declares a test and skips all tests in the file that are not marked `only`. */
  readonly only: DeclareEach;
  /** Declares a test that is not run. */
  readonly skip: DeclareEach;
  /** Names a test that is still to be written. */
  todo(name: string): void;
}

export interface DeclareEach extends Declare {
  /**
   * Runs a test with this many seeds, or with the listed seeds. Each seed gives different delays, faults and
   * random numbers.
   */
  each(seeds: number | readonly Seed[]): Declare;
}
