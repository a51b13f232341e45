import type { Op } from '../../../histories/op.ts';
import type { TestPlan } from '../../core/controller/run-test.ts';
import type { Coverage } from '../../core/coverage/coverage.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import type { TracedRun } from '../../worlds/traced/snapshot/traced-run.ts';
import type { Boot } from '../snapshots/boot.ts';
import type { Liveness } from './liveness/liveness.ts';

/** The parts of a run that depend on the test and not only on its world. Resuming a snapshot replaces them. */
export interface RunParts {
  readonly plan: TestPlan;
  readonly liveness: Liveness;
  readonly boot: Boot;
  readonly cues: Coverage | undefined;
  /** Whether a fail-fast checker has stopped the run. */
  isStopped(): boolean;
  /** Replaces the fail-fast checkers with those of another test, and feeds them the events so far. */
  restartChecks(resolved: SystemTest, events: readonly Op[]): void;
}

/** Takes snapshots of a run. */
export interface Resumable {
  readonly onTraced: (run: TracedRun) => void;
  /** Called before the world starts. Returns the plan to run. */
  attach(parts: RunParts): TestPlan;
}
