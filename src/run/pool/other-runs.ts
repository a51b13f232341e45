import type { ScriptedFault } from '../../core/spec/script.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { type Seed, seedsFrom } from '../../core/world/random.ts';
import type { RunBudget } from './run-budget.ts';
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

/** The number of extra runs that a command may make. */
export interface RunLimit {
  readonly most: number;
  /** Absent: all are made, however long they take. */
  readonly budget?: RunBudget | undefined;
}

/** Runs that are made whatever they cost: one of each kind. */
const LEAST = 2;

/**
 * Performs as many other runs as fit a budget. They come in growing rounds, and each round improves the estimate of their cost. `onPlan` receives
 * the number of runs that is expected in all.
 */
export async function performOthersWithin(
  testsFor: (runs: number) => readonly SeededTest[],
  { most, budget }: RunLimit,
  pool: RunPool,
  kept: Pick<SeedRuns, 'store' | 'keep'>,
  onPlan: (runs: number) => void,
): Promise<RunResult[]> {
  if (budget === undefined) return performOthers(testsFor(most), pool, kept);
  const results: RunResult[][] = [];
  let done = 0;
  for (let planned = most; done < planned; ) {
    const next = Math.min(planned, Math.max(LEAST, done === 0 ? pool.threads : 4 * done));
    await Promise.all(
      testsFor(next).map(async ({ spec, seeds }, i) => {
        const before = (results[i] ??= []);
        before.push(...(await performOthers([{ spec, seeds: seeds.slice(before.length) }], pool, kept)));
      }),
    );
    done = results.flat().filter(({ state }) => state !== 'stopped').length;
    // The pool was stopped.
    if (done < next) break;
    planned = Math.min(most, done + budget.affords(done));
    onPlan(planned);
  }
  return results.flat();
}
