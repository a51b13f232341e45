import { coverageStartOf } from '../../../core/coverage/coverage.ts';
import type { CrashProgress } from '../../../core/function-test/run/crash-run.ts';
import type { TestTask, Variant } from '../../../core/function-test/run/task.ts';
import type { TrialProgress } from '../../../core/world/interleaving.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { BranchPoints } from '../../../core/world/random.ts';

/** The progress of a function test's run at the moment of a snapshot. Plain data. */
export interface Position {
  /** All events before this time have happened, and no others. */
  readonly time: Nanos;
  readonly hasBegunFaults: boolean;
  readonly crash: CrashProgress | undefined;
  readonly trial: TrialProgress;
}

/**
 * Returns a cache key for the settings that affect a run from time zero. It omits the settings that take effect later (the
 * `Variant`: branches, fault script and crash point), which `pastOf` covers.
 */
export function keyOf({ branch, steering, script, crash, interleaving, ...rest }: TestTask): string {
  if (interleaving !== undefined) {
    // The trials of a search fix the settings that its first run has discovered.
    const { file, test, seed, world, parameters, fileSystem, switches, cores, timeLimit } = rest;
    return JSON.stringify([
      file,
      test,
      seed,
      world,
      parameters,
      fileSystem,
      switches,
      cores,
      timeLimit,
      rest.variables,
      interleaving.findsCallers === 'all',
    ]);
  }
  const steered = steering && { ...steering, branches: [] };
  return JSON.stringify({ ...rest, steered, steady: script?.steady === true, crashes: crash !== undefined });
}

/**
 * Returns a key for the parts of a variant that have taken effect by `position`. Two runs with equal `keyOf` and equal
 * `pastOf` are identical up to that position, so they can share a snapshot. For example, runs that branch at 5 s and at 8 s
 * have the same past at 3 s, but not at 6 s.
 */
export function pastOf(variant: Variant, position: Position): string {
  const { branch, steering, script, crash } = variant;
  const { time } = position;
  const { operation = Number.POSITIVE_INFINITY } = variant.interleaving?.trial ?? {};
  const { points: branches, divergenceTime: branchTime = time } = new BranchPoints(
    branch,
    steering?.branches ?? [],
  );
  return JSON.stringify([
    // The branch points that the run has passed.
    branches.filter(({ at }) => at < time).map(({ at, seed }) => [at, seed]),
    // These two times are capped, because they make no difference while they are still ahead.
    Math.min(branchTime, time),
    Math.min(coverageStartOf(steering), time),
    // The fault script matters once `faults(...)` has been called, and the crash point once it has been reached.
    position.hasBegunFaults && script,
    hasCrashed(variant, position) && crash,
    // A trial matters once the test has reached its operation.
    position.trial.isSuspended ? operation : operation > position.trial.operations,
  ]);
}

/**
 * Whether, by `position`, the variant has diverged from all other runs of its search. No other run could use a snapshot
 * taken there.
 */
export function isUnique(variant: Variant, position: Position): boolean {
  const { branch, steering, script, crash } = variant;
  if (variant.interleaving !== undefined) return position.trial.hasDiverged;
  if (branch !== undefined) return branch.at < position.time;
  if (script === undefined && steering?.branches.length) return coverageStartOf(steering) < position.time;
  if (crash?.step !== undefined || crash?.powerLoss !== undefined) return hasCrashed(variant, position);
  return position.hasBegunFaults;
}

/** Whether the run has reached the variant's crash point by this position. */
function hasCrashed({ crash }: Variant, { crash: progress }: Position): boolean {
  if (crash === undefined || progress === undefined) return false;
  const { host = '', step = Number.POSITIVE_INFINITY, powerLoss = Number.POSITIVE_INFINITY } = crash;
  return step <= (progress.steps.get(host) ?? 0) || powerLoss <= progress.powerLosses;
}
