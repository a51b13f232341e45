// @module-tag slow
import { expect, test } from 'vitest';
import { Survey } from '../../src/core/crash-points/survey.ts';
import type { Outcome } from '../../src/core/spec/outcome.ts';
import type { TestSpec } from '../../src/core/spec/test-spec.ts';
import type { CrashPoint, CrashSites } from '../../src/core/world/crash-points.ts';
import type { Focus } from '../../src/search/crash-points/focus.ts';
import { type CrashTrial, searchCrashPoints } from '../../src/search/crash-points/search.ts';

const STEPS = 300;

/** The crash points of a host that writes and responds in turn. Each point has one state of its own. */
function pointsOf(
  steps: number,
  whatOf: (step: number) => string,
  isBounded: boolean,
): readonly CrashPoint[] {
  let listings = 0;
  const statesOf = () => ({ digests: [String(listings++)], isBounded });
  const survey = new Survey({ statesOf } as unknown as CrashSites);
  for (let step = 1; step <= steps; step++) {
    const usesDisk = step % 2 === 1;
    const what = usesDisk ? whatOf(step) : 'a response';
    const action = { call: what.split(' ')[1]! };
    survey.addEarly({ host: 'db', time: step, what, action, usesDisk, nth: 1, responses: step >> 1 }, step);
  }
  survey.addPowerLoss('db', 1, steps + 1);
  return survey.report.points;
}

/** Searches a test whose assertion fails after the steps that `fails` names. `losePower()` counts as the step after the last. */
async function search(
  fails: (step: number) => boolean,
  whatOf = (_: number) => 'a write to log',
  limit = 1_000,
  focus?: Focus,
) {
  const points = pointsOf(STEPS, whatOf, false);
  let runs = 0;
  const perform = async ({ crash }: TestSpec): Promise<CrashTrial> => {
    runs++;
    const valid = crash?.survey === true || !fails(crash?.step ?? STEPS + 1);
    const outcome = { valid, verdicts: [{ checker: 'failures', valid }] } as unknown as Outcome;
    return { outcome, crash: { points, isCut: false } };
  };
  const spec = { written: true } as TestSpec;
  const result = await searchCrashPoints(spec, { perform, limit, focus, drawsFileSystem: false });
  return { ...result, runs };
}

test('the limit does not hide a saved crash point', async () => {
  const whatOf = (step: number) => (step > 200 ? 'the rename of snap' : 'a write to log');
  const saved = { host: 'db', action: 'rename' };
  const isBuggy = (step: number) => step === 251;
  expect((await search(isBuggy, whatOf, 6)).failure).toBeUndefined();
  expect((await search(isBuggy, whatOf, 6, saved)).failure?.spec.crash?.step).toBe(251);
  expect(await search(() => false, whatOf, 6, saved)).toMatchObject({ failure: undefined, doubt: undefined });
  expect((await search(() => false, whatOf, 6, { host: 'db' })).doubt).toContain('the limit left out');
});

test('a long search finds a late failure in a few runs', async () => {
  for (const fails of [(step: number) => step > STEPS, (step: number) => step > 200 && step < 290]) {
    const { failure, runs } = await search(fails);
    expect(failure?.trial?.outcome.valid).toBe(false);
    expect(runs).toBeLessThanOrEqual(10);
  }
});

test.each([1_000, 20])('a rare site is tried early, with a limit of %i states', async (limit) => {
  const whatOf = (step: number) =>
    step === 251 ? 'the rename of snap.tmp to snap' : `a write to log-${step}`;
  const { failure, runs } = await search((step) => step === 251, whatOf, limit);
  expect(failure?.point?.time).toBe(251);
  expect(runs).toBeLessThanOrEqual(20);
});

test('a long search still tries every state', async () => {
  expect((await search(() => false)).results.recovered).toBe(STEPS + 1);
  expect((await search((step) => step === 151)).failure?.point?.time).toBe(151);
});

test('a pass at a later point does not turn a premature assertion into a violation', async () => {
  const { failure, results } = await search((step) => step <= 100);
  expect([failure, results.premature]).toEqual([undefined, 100]);
});

test.each([
  ['alternating files', (step: number) => `a write to ${step % 4 === 1 ? 'journal' : 'data'}`],
  ['temporary files', (step: number) => `a write to tmp${step}`],
])('a disk with too many states is listed at few steps: %s', (_, whatOf) => {
  const points = pointsOf(10_000, whatOf, true);
  expect(points.length).toBeLessThan(50);
  expect(points.at(-2)?.time).toBeGreaterThan(5_000);
});
