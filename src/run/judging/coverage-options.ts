import type { TallyOptions } from '../../core/code-coverage/coverage-tally.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { referenceVersionOf } from '../../core/world/server-parameters.ts';

/** The parts of the servers' code that count in the coverage of these tests. */
export function coverageOptionsOf(tests: readonly ResolvedSpec[]): TallyOptions {
  const [first] = tests;
  const others = tests.flatMap(({ spec }) => [spec.upgradeFrom, referenceVersionOf(spec.systemParameters)]);
  return {
    selection: first?.kind === 'system' ? first.system.coverage : undefined,
    previous: others.filter((directory) => directory !== undefined),
  };
}
