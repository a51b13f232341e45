import type { TestPlan } from '../../core/controller/run-test.ts';
import type { Coverage } from '../../core/coverage/coverage.ts';
import type { TracedRun } from '../../worlds/traced/snapshot/traced-run.ts';
import type { Boot } from '../snapshots/boot.ts';
import type { CostWatch } from './cost-limit.ts';
import type { EarlyCutoff } from './early-cutoff.ts';
import type { TestMonitors } from './test-monitors.ts';

/** The parts of a run that depend on the test and not only on its world. Resuming a snapshot replaces them. */
export interface RunParts {
  readonly plan: TestPlan;
  readonly monitors: TestMonitors;
  readonly cutoff: EarlyCutoff;
  readonly costs: CostWatch;
  readonly boot: Boot;
  readonly cues: Coverage | undefined;
}

/** Takes snapshots of a run. */
export interface Resumable {
  readonly onTraced: (run: TracedRun) => void;
  /** Called before the world starts. Returns the plan to run. */
  attach(parts: RunParts): TestPlan;
}
