import type { TestSpec } from '../../core/spec/test-spec.ts';
import { NO_STEERING } from '../../core/world/steering.ts';

/** A spec whose faults are to come from a script. Of its steering only the branches still count. */
export function withoutPace({ steering, ...spec }: TestSpec): TestSpec {
  if (steering === undefined || steering.branches.length === 0) return spec;
  return { ...spec, steering: { ...NO_STEERING, branches: steering.branches } };
}
