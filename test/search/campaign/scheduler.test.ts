import { expect, test } from 'vitest';
import type { CampaignTest } from '../../../src/core/spec/campaign/campaign.ts';
import { endless, seedRange } from '../../../src/core/spec/campaign/seed-plan.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { registry } from '../../../src/run/registry.ts';
import { Scheduler } from '../../../src/search/campaign/scheduler.ts';
import type { Chunk } from '../../../src/search/executor/chunk.ts';

const resolved = resolveSpec({ system: 'abd', seed: 1 }, registry);

/** A test of a general campaign. Consecutive seeds have the scenarios that the letters of `turns` name. */
function testWith(turns: string, fields: Partial<CampaignTest> = {}): CampaignTest {
  const shareOf = (scenario: string) =>
    [...turns].filter((other) => other === scenario).length / turns.length;
  return {
    resolved,
    seeds: endless(0),
    draw: () => resolved as never,
    scenarios: new Map(
      [...turns].map((scenario) => [scenario, { group: 'other', weight: shareOf(scenario) }]),
    ),
    scenarioOf: (seed) => turns[Number(seed) % turns.length]!,
    ...fields,
  };
}

interface Result {
  readonly took?: number;
  readonly isRepeat?: boolean;
}

function finish(scheduler: Scheduler, chunk: Chunk, { took = 100, isRepeat = false }: Result = {}): void {
  for (const seed of chunk.seeds) {
    const line = {
      testId: chunk.testId,
      seed,
      valid: !isRepeat,
      operations: 0,
      faults: 0,
      events: 0,
      nanos: 0,
    };
    scheduler.record(line, took, isRepeat);
  }
  scheduler.release(chunk);
}

/** Makes runs one at a time. Returns their pairs, each as the name of the test followed by the scenario. */
function pairsOf(
  tests: Record<string, CampaignTest>,
  runs: number,
  resultOf: (pair: string) => Result = () => ({}),
) {
  const scheduler = new Scheduler(new Map(Object.entries(tests)));
  return Array.from({ length: runs }, () => {
    const chunk = scheduler.next(1, 1)!;
    const pair = chunk.testId + (tests[chunk.testId]!.scenarioOf?.(chunk.seeds[0]!) ?? '');
    finish(scheduler, chunk, resultOf(pair));
    return pair;
  });
}

/** The number of runs of each of these pairs, in tens. */
const tens = (pairs: readonly string[], ...names: string[]) =>
  names.map((name) => Math.round(pairs.filter((pair) => pair === name).length / 10));

test('each pair gets time in proportion to the weights of its test and its scenario', () => {
  const tests = { A: testWith('xxy', { weight: 2 }), B: testWith('xxy') };
  expect(tens(pairsOf(tests, 450), 'Ax', 'Ay', 'Bx', 'By')).toEqual([20, 10, 10, 5]);
  const costly = pairsOf(tests, 300, (pair) => ({ took: pair === 'Ax' ? 400 : 100 }));
  expect(tens(costly, 'Ax', 'Ay', 'Bx', 'By')).toEqual([5, 10, 10, 5]);
});

test('the first runs cover every test and every scenario, although they cannot cover every pair', () => {
  const tests = Object.fromEntries([...'ABCD'].map((name, i) => [name, testWith('wxyz', { weight: 2 + i })]));
  expect(new Set(pairsOf(tests, 4).join('')).size).toBe(8);
});

test('a scenario that was costly in one test waits in the other tests too', () => {
  const tests = { A: testWith('xyz'), B: testWith('xyz'), C: testWith('xyz') };
  const pairs = pairsOf(tests, 5, (pair) => ({ took: pair.endsWith('x') ? 1_000 : 100 }));
  expect(pairs.filter((pair) => pair.endsWith('x'))).toEqual(['Ax']);
});

test('a test of a campaign file that only repeats findings gets a quarter of its share', () => {
  const planned = { resolved, seeds: endless(1) };
  const pairs = pairsOf({ A: planned, B: planned }, 100, (pair) => ({ isRepeat: pair === 'A' }));
  expect(tens(pairs, 'A', 'B')).toEqual([2, 8]);
});

test('a pair whose runs crash without a time does not starve the others', () => {
  const pairs = pairsOf({ A: testWith('xy') }, 100, (pair) => ({ took: pair === 'Ax' ? 0 : 100 }));
  expect(tens(pairs, 'Ax', 'Ay')).toEqual([5, 5]);
});

test('the tests of a campaign file get equal numbers of runs, whatever a run costs', () => {
  const planned = { resolved, seeds: endless(1) };
  const pairs = pairsOf({ A: planned, B: planned }, 100, (pair) => ({ took: pair === 'A' ? 1_000 : 1 }));
  expect(tens(pairs, 'A', 'B')).toEqual([5, 5]);
});

test('runs in progress count, so that parallel threads get different pairs', () => {
  const scheduler = new Scheduler(new Map([['A', testWith('xyz')]]));
  expect([1, 2, 3].flatMap(() => scheduler.next(1, 3)!.seeds)).toEqual([0, 1, 2]);
});

test('each seed of a fixed set runs once, also if its chunk was given back unfinished', () => {
  const scheduler = new Scheduler(new Map([['A', testWith('xxyz', { seeds: seedRange(2, 12) })]]));
  scheduler.release(scheduler.next(1, 1)!);
  const seeds: number[] = [];
  for (let chunk = scheduler.next(1, 1); chunk !== undefined; chunk = scheduler.next(1, 1)) {
    const seed = Number(chunk.seeds[0]);
    finish(scheduler, chunk, { isRepeat: seed % 4 === 0 });
    seeds.push(seed);
  }
  expect(seeds.sort((a, b) => a - b)).toEqual([2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]);
});

test('a test uses snapshots unless most of its runs have failed', () => {
  const scheduler = new Scheduler(new Map([['A', testWith('x')]]));
  const skipped = [true, true, false, false].map((isRepeat) => {
    const chunk = scheduler.next(1, 1)!;
    finish(scheduler, chunk, { isRepeat });
    return chunk.skipsSnapshots;
  });
  expect(skipped).toEqual([false, false, true, false]);
});
