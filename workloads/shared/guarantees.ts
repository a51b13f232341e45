import type { Checker } from '../../checkers/checker.ts';
import { type Deadline, splitChecker, ZERO_DEADLINE } from '../../checkers/deadline.ts';
import type { ConsistencyModel } from '../../checkers/transactions/models.ts';
import type { LivenessProperty } from '../../src/core/world/liveness.ts';
import type { Guarantee } from '../../src/core/world/system.ts';
import type { WorkloadOptions } from './workload.ts';

/** Whether the guarantees imply that single operations are linearizable. */
export function guaranteesLinearizability(guarantees: readonly Guarantee[]): boolean {
  return guarantees.includes('linearizable') || guarantees.includes('strict-serializable');
}

/** The transactional consistency models that a system can guarantee, strongest first. */
const MODELS = ['serializable', 'repeatable-read', 'snapshot-isolation', 'causal', 'read-committed'] as const;

/** Returns the strongest guaranteed consistency model, or `read-uncommitted` if there is none. */
export function guaranteedModel(guarantees: readonly Guarantee[]): ConsistencyModel {
  if (guaranteesLinearizability(guarantees)) return 'strict-serializable';
  return MODELS.find((model) => guarantees.includes(model)) ?? 'read-uncommitted';
}

/** Whether each transaction reads from a consistent snapshot, and overwrites only what it has seen. */
export function guaranteesSnapshots(guarantees: readonly Guarantee[]): boolean {
  return !['causal', 'read-committed', 'read-uncommitted'].includes(guaranteedModel(guarantees));
}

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
