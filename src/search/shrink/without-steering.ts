import type { TestSpec } from '../../core/spec/test-spec.ts';
import { NO_STEERING } from '../../core/world/steering.ts';

/** Prepares a spec for scripted faults by removing all steering except its branches. */
export function withoutSteering({ steering, ...spec }: TestSpec): TestSpec {
  if (steering === undefined || steering.branches.length === 0) return spec;
  return { ...spec, steering: { ...NO_STEERING, branches: steering.branches } };
}
