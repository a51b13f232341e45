import { CoverageTally } from '../../core/code-coverage/coverage-tally.ts';
import { HitCollector } from '../../core/code-coverage/hit-collector.ts';
import type { CoverageReport } from '../../core/code-coverage/report.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { isSimulated } from '../../core/world/world.ts';
import { coverageOptionsOf } from '../../run/judging/coverage-options.ts';

interface CoverageFlags {
  readonly coverage?: boolean | undefined;
}

/** Throws a `UsageError` if `--coverage` cannot measure these tests, or is combined with one of the `other` flags. */
export function checkCoverageFlag(
  tests: readonly ResolvedSpec[],
  { coverage }: CoverageFlags,
  other: Readonly<Record<string, unknown>>,
): void {
  if (!coverage) return;
  const real = tests.find(({ spec }) => !isSimulated(spec.world));
  if (real !== undefined)
    throw new UsageError(
      `--coverage: needs a run in virtual time, but time is real in the ${real.spec.world} world`,
    );
  const [flag] = Object.entries(other).find(([, value]) => value !== undefined && value !== false) ?? [];
  if (flag !== undefined) throw new UsageError(`--coverage: cannot be combined with ${flag}`);
}

/** Performs the runs of some tests. With `--coverage`, it also returns the code that they have reached. */
export async function withCoverage<T>(
  tests: readonly ResolvedSpec[],
  { coverage }: CoverageFlags,
  perform: () => Promise<T>,
): Promise<readonly [result: T, report?: CoverageReport]> {
  if (!coverage) return [await perform()];
  using collector = new HitCollector();
  const [result, takeHits] = await collector.measure(perform);
  const tally = new CoverageTally(coverageOptionsOf(tests));
  const hits = takeHits();
  if (hits !== undefined) tally.add(hits);
  return [result, tally.report];
}
