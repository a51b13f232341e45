import { coverageStartOf } from '../../../core/coverage/coverage.ts';
import type { CrashProgress } from '../../../core/function-test/run/crash-run.ts';
import type { TestTask, Variant } from '../../../core/function-test/run/task.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { BranchPoints } from '../../../core/world/random.ts';

/** How far a run of a function test has come. Plain data. */
export interface Position {
  /** No event of this time or later has happened. */
  readonly time: Nanos;
  readonly hasBegunFaults: boolean;
  readonly crash: CrashProgress | undefined;
}

/** Identifies the settings of a task that affect its run from time zero. */
export function keyOf({ branch, steering, script, crash, ...rest }: TestTask): string {
  const steered = steering && { ...steering, branches: [] };
  return JSON.stringify({ ...rest, steered, steady: script?.steady === true, crashes: crash !== undefined });
}

/** Identifies the parts of a variant that have taken effect at a position. Runs with the same key and the same past are identical so far. */
export function pastOf(variant: Variant, position: Position): string {
  const { branch, steering, script, crash } = variant;
  const { time } = position;
  const { moments, future = time } = new BranchPoints(branch, steering?.branches ?? []);
  return JSON.stringify([
    moments.filter(({ at }) => at < time).map(({ at, seed }) => [at, seed]),
    Math.min(future, time),
    Math.min(coverageStartOf(steering), time),
    position.hasBegunFaults && script,
    hasCrashed(variant, position) && crash,
  ]);
}

/** Whether a position lies after the point at which a variant differs from all other runs of its search. */
export function isUnique(variant: Variant, position: Position): boolean {
  const { branch, steering, script, crash } = variant;
  if (branch !== undefined) return branch.at < position.time;
  if (script === undefined && steering?.branches.length) return coverageStartOf(steering) < position.time;
  if (crash?.step !== undefined || crash?.powerLoss !== undefined) return hasCrashed(variant, position);
  return position.hasBegunFaults;
}

/** Whether the crash point of a variant lies before a position. */
function hasCrashed({ crash }: Variant, { crash: progress }: Position): boolean {
  if (crash === undefined || progress === undefined) return false;
  const { host = '', step = Number.POSITIVE_INFINITY, powerLoss = Number.POSITIVE_INFINITY } = crash;
  return step <= (progress.steps.get(host) ?? 0) || powerLoss <= progress.powerLosses;
}
