import { isDeepStrictEqual } from 'node:util';
import type { TestSpec } from '../../core/spec/test-spec.ts';

/**
 * Restricts a candidate of a shrinking whose result nobody reviews. A correct system may fail with another cluster, fewer clients or
 * less time to recover. So this restores the times of `start`, and returns undefined for the other changes.
 */
export function safeCandidate(candidate: TestSpec, start: TestSpec): TestSpec | undefined {
  const setupOf = ({ nodes, concurrency, systemParameters }: TestSpec): unknown[] => [
    nodes,
    concurrency,
    systemParameters,
  ];
  return isDeepStrictEqual(setupOf(candidate), setupOf(start))
    ? { ...candidate, recovery: start.recovery, settle: start.settle }
    : undefined;
}
