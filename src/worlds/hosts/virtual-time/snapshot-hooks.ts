import type { TestRun } from '../../../core/function-test/run/test-run.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Simulation } from '../../sim/simulation.ts';
import type { TracedRun } from '../../traced/snapshot/traced-run.ts';

/** Hooks through which the snapshot code observes the first attempt at a run of a function test. */
export interface SnapshotHooks {
  /** Replaces the run's root random stream. */
  readonly random?: RandomStream;
  /** Called before the run starts. */
  attach(run: TestRun, sim: Simulation): void;
  /**
   * Called before a host gets its kernel and files. This step changes caches on disk, so a process forked from a snapshot must not
   * do it.
   */
  onTracedHost(traced: TracedRun, hasImage: boolean): void;
  /** Called before work that rules out snapshots, such as a repetition of the run from time zero. */
  onUnsupported(): void;
}
