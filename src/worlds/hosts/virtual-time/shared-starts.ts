// Decides how many of a function test's initial `start` and `run` calls its seeds share. A run must know that number at time
// zero, and it must not depend on which seeds ran before. So it is defined by the startup of seed 1, which a probe measures.
import type { TestTask } from '../../../core/function-test/run/task.ts';
import type { SharablePart } from './startup.ts';

/** A startup with a lower estimated CPU time is repeated for each seed, in ms. A snapshot would save too little. */
const SLOW_STARTUP = 500;

const PROBE_SEED = 1;

/** The results of this worker process's probes. The process is replaced when a file of the project changes. */
const measured = new Map<string, number>();

/** Returns the number of shared calls, or undefined if it must be measured first. */
export function knownSharedStarts(task: TestTask): number | undefined {
  if (task.slowStart === false) return 0;
  // A stored spec lists its traced programs, and has `sharedStarts` if its run shared any.
  return task.sharedStarts ?? (typeof task.traced === 'object' ? 0 : measured.get(keyOf(task)));
}

/** Records the startup of `probeOf(task)`. */
export function recordProbe(task: TestTask, { calls, cost }: SharablePart): void {
  measured.set(keyOf(task), task.slowStart === true || cost >= SLOW_STARTUP ? calls : 0);
}

/** Returns the run whose startup decides for all seeds of a test. */
export function probeOf(task: TestTask): TestTask {
  const { file, test, parameters, slowStart, date, fileSystem, timeLimit, failFast } = task;
  const { world, traced, switches, schedule, cores, images, variables } = task;
  return {
    ...{ file, test, parameters, slowStart, date, fileSystem, timeLimit, failFast },
    ...{ world, traced, switches, schedule, cores, images, variables },
    seed: PROBE_SEED,
  };
}

/** Whether a run without a `Variant` starts exactly like its probe, and can take its place. */
export function startsLikeProbe({ seed }: TestTask): boolean {
  return String(seed) === String(PROBE_SEED);
}

function keyOf(task: TestTask): string {
  return JSON.stringify(probeOf(task));
}
