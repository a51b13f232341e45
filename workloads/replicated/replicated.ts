import type { Checker } from '../../checkers/checker.ts';
import { strongEventual } from '../../checkers/replicated/strong-eventual.ts';
import type { Key } from '../../histories/op.ts';
import type { Parameter } from '../../src/core/world/parameters.ts';
import { splitSafetyAndLiveness } from '../shared/guarantees.ts';
import type { WorkloadOptions } from '../shared/workload.ts';

/** The `reads` parameter of the workloads for replicated data types. */
export const READS = {
  type: 'probability',
  default: 0.25,
  about: 'share of reads among the operations',
} as const satisfies Parameter;

/** Returns the keys `x0`, `x1` ... */
export function keysOf(count: number): Key[] {
  return Array.from({ length: count }, (_, i) => `x${i}`);
}

/** The guarantees that `strongEventualCheckers` verifies. */
export const STRONG_EVENTUAL = ['strong-eventual', 'eventual', 'convergence', 'delivery'] as const;

/** Checks strong eventual consistency: replicas with the same updates have the same state, and every update is delivered in time. */
export function strongEventualCheckers(options: WorkloadOptions): readonly Checker[] {
  return splitSafetyAndLiveness(options, 'delivery', strongEventual);
}
