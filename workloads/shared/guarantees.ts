import type { Checker } from '../../checkers/checker.ts';
import { type Deadline, splitChecker, ZERO_DEADLINE } from '../../checkers/deadline.ts';
import type { LivenessProperty } from '../../src/core/world/liveness.ts';
import type { WorkloadOptions } from './workload.ts';

/** Returns the bound of a liveness property, or undefined if the system does not guarantee it. */
export function deadlineFor(
  { inTime }: Pick<WorkloadOptions, 'inTime'>,
  property: LivenessProperty,
): Deadline | undefined {
  return inTime.find((promised) => promised.property === property);
}

/**
 * Splits a checker into a safety checker and a liveness checker, using the bound of `property`. If the system does not
 * guarantee that property, the final reads are checked without a grace period.
 */
export function splitSafetyAndLiveness(
  options: Pick<WorkloadOptions, 'inTime'>,
  property: LivenessProperty,
  makeChecker: (deadline: Deadline) => Checker,
): readonly Checker[] {
  const deadline = deadlineFor(options, property) ?? ZERO_DEADLINE;
  return splitChecker(makeChecker(deadline), property, deadline);
}
