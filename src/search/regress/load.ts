import type { LoadLength } from '../../core/function-test/run/load-meter.ts';
import type { PastFailure } from '../../core/spec/past-failure.ts';
import { isFunctionTest, type TestSpec } from '../../core/spec/test-spec.ts';
import { MILLISECOND, SECOND } from '../../core/world/nanos.ts';
import type { JudgedRun, RunResult } from '../../run/pool/run-task.ts';
import { type Milestones, missingMilestones } from './milestones.ts';

/** The least factor by which a short run lengthens the recipe. */
const GROWTH = 1.1;

const MAX_STRETCH = 4;

/** The recipe is given up if this many runs are too short before any suffices. */
const MAX_MISSES = 10;

/** Function tests are usually much shorter than workloads, and their clients run on without faults. */
export const CLIENT_STRETCH = 8;

const MIN_SETTLE = 30 * SECOND;

/** Makes a run long enough for a bug that an edit has delayed, for example with a cache or a warm-up. */
export function lengthened(spec: TestSpec): TestSpec {
  return isFunctionTest(spec)
    ? { ...spec, stretch: CLIENT_STRETCH, timeLimit: CLIENT_STRETCH * spec.timeLimit }
    : {
        ...spec,
        timeLimit: MAX_STRETCH * spec.timeLimit,
        // Repeated restarts reset a server's timers and counters, so the run also needs a long end without faults.
        recovery: Math.max(spec.recovery, 2 * spec.timeLimit),
        settle: Math.max(spec.settle, MIN_SETTLE),
      };
}

/** Returns the part of the load that no long run has made twice as long as in every normal run. */
export function fixedPartOf(
  normal: readonly RunResult[],
  long: readonly RunResult[],
): keyof LoadLength | undefined {
  const longest = (runs: readonly RunResult[], part: keyof LoadLength): number =>
    runs.reduce(
      (most, run) => Math.max(most, run.state === 'judged' ? (run.loadLength?.[part] ?? -1) : -1),
      -1,
    );
  if (longest(long, 'clients') < 0) return 'own';
  return (['clients', 'own', 'updates'] as const).find(
    (part) => longest(long, part) < 2 * longest(normal, part),
  );
}

type Load = 'served' | 'afterRestart';

/**
 * Lengthens a recipe until its runs serve as many operations as the bug needed. After an edit such as a slower startup, the
 * saved duration may end before a bug that needs a full buffer, a compaction, or a request to a restarted node.
 */
export class RecipeLoad {
  /** The factor on the recipe's duration. */
  stretch = 1;
  /** The fewest milestones that a run has lacked. */
  missing: Milestones | undefined;
  private readonly needed: number;
  private readonly milestones: readonly Milestones[];
  private hasSufficed = false;
  private misses = 0;

  constructor({ served = 0, afterRestart = [] }: Pick<PastFailure, Load>) {
    this.milestones = afterRestart;
    this.needed = served;
  }

  get isFutile(): boolean {
    return !this.hasSufficed && this.misses >= MAX_MISSES;
  }

  apply(spec: TestSpec): TestSpec {
    if (this.stretch === 1) return spec;
    return { ...spec, timeLimit: Math.ceil((spec.timeLimit * this.stretch) / MILLISECOND) * MILLISECOND };
  }

  /** Receives the operations that a run has served, and returns whether it was long enough to count. */
  note({ served = this.needed, afterRestart = [] }: Pick<JudgedRun, Load>): boolean {
    const missing = missingMilestones(afterRestart, this.milestones);
    if (this.missing === undefined || missing.length < this.missing.length) this.missing = missing;
    const lacksRestart = missing.length > 0;
    if (served >= this.needed && !lacksRestart) return (this.hasSufficed = true);
    const shortfall = lacksRestart ? 2 : Math.min(2, (GROWTH * this.needed) / served);
    // Once the duration has sufficed, a much shorter run is an outlier.
    this.stretch = Math.min(MAX_STRETCH, this.stretch * (this.hasSufficed ? GROWTH : shortfall));
    this.misses++;
    return false;
  }
}
