import type { ScriptedFault } from '../../core/spec/script.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { type Seed, seedsFrom } from '../../core/world/random.ts';
import type { RunPool } from './run-pool.ts';
import type { RunResult, SeedRuns } from './run-task.ts';

/** A test with the seeds of its runs. */
export type SeededTest = Pick<SeedRuns, 'spec' | 'seeds'>;

/**
 * Runs of a test under other seeds. One seed that passes proves little, because any change of a program shifts the moments at which faults
 * strike. Half of the runs have the recorded faults with another timing, the others draw their faults anew. Where the test has a script, or no
 * faults were recorded, all are of one kind.
 */
export function otherRuns(
  spec: TestSpec,
  recorded: readonly ScriptedFault[] | undefined,
  runs: number,
): SeededTest[] {
  const seeds = (count: number): Seed[] => seedsFrom(spec.seed, count + 1).slice(1);
  const { script, ...drawn } = spec;
  const faults = script?.faults ?? recorded ?? [];
  if (script?.operations !== undefined || faults.length === 0) return [{ spec, seeds: seeds(runs) }];
  const half = Math.ceil(runs / 2);
  return [
    { spec: { ...spec, script: { ...script, faults } }, seeds: seeds(half) },
    { spec: drawn, seeds: seeds(runs - half) },
  ];
}

/** Performs such runs, all at once; gives fewer results when the pool is stopped. */
export async function performOthers(
  tests: readonly SeededTest[],
  pool: RunPool,
  kept: Pick<SeedRuns, 'store' | 'keep'>,
): Promise<RunResult[]> {
  const results = tests
    .filter(({ seeds }) => seeds.length > 0)
    .map((test) => pool.run({ ...test, ...kept, untilInvalid: false }));
  return (await Promise.all(results)).flat();
}
