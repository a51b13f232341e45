import type { TallyOptions } from '../../core/code-coverage/coverage-tally.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { referenceVersionOf } from '../../core/world/server-parameters.ts';

/** The parts of the servers' code that count in the coverage of these tests. A general campaign draws the tests that have `upgradeFrom`. */
export function coverageOptionsOf(tests: readonly ResolvedSpec[], upgradeFrom?: string): TallyOptions {
  const [first] = tests;
  const others = tests.flatMap(({ spec }) => [spec.upgradeFrom, referenceVersionOf(spec.systemParameters)]);
  return {
    selection: first?.kind === 'system' ? first.system.coverage : undefined,
    previous: [upgradeFrom, ...others].filter((directory) => directory !== undefined),
  };
}
