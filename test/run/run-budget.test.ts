// @module-tag slow

import { expect, test } from 'vitest';
import type { TestSpec } from '../../src/core/spec/test-spec.ts';
import { RunBudget } from '../../src/run/pool/run-budget.ts';
import type { SeedRuns } from '../../src/run/pool/run-task.ts';
import type { Driver } from '../../src/search/driver.ts';
import { otherRuns, performExtraRunsWithin } from '../../src/search/regress/other-runs.ts';

/** The seeds that run within a minute on a fake clock, if each run costs so many ms. The pool stops after `stopsAfter` runs. */
async function seedsWithin(cost: number, stopsAfter = Number.POSITIVE_INFINITY) {
  let done = 0;
  const run = async ({ seeds }: SeedRuns) =>
    seeds.flatMap((seed) => (done < stopsAfter && ++done > 0 ? [{ state: 'judged', seed }] : []));
  const driver = { threads: 2, run } as unknown as Driver;
  const faults = [{ at: 1, kind: 'process/kill', node: 'n1' }] as const;
  const results = await performExtraRunsWithin(
    (runs) => otherRuns({ seed: 0 } as TestSpec, faults, runs),
    { most: 100, budget: new RunBudget(60_000, () => done * cost) },
    driver,
    { store: '', keep: 'brought' },
    () => {},
  );
  return results.map(({ seed }) => seed);
}

test('the number of runs follows from their cost', async () => {
  expect(await seedsWithin(10)).toHaveLength(100);
  expect(await seedsWithin(6_000)).toEqual([1, 2, 3, 4, 5, 1, 2, 3, 4, 5]);
  // One with the recorded faults, and one with new faults.
  expect(await seedsWithin(600_000)).toEqual([1, 1]);
});

test('an interruption keeps the finished runs', async () => {
  expect(await seedsWithin(10, 13)).toHaveLength(13);
});
