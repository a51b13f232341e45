// @module-tag slow
import { expect, test } from 'vitest';
import type { ScriptedFault } from '../../../src/core/spec/script.ts';
import { type FaultExperiment, FaultRemoval } from '../../../src/debug/why/removal.ts';

const SCRIPT: ScriptedFault[] = [1, 2, 3, 4, 5].flatMap((at): ScriptedFault[] => [
  { at, kind: 'process/pause', node: 'n1' },
  { at: at + 0.5, kind: 'process/resume', node: 'n1' },
]);

/** A test that fails if it has the faults at all of these times. */
function needing(...times: number[]): FaultRemoval {
  const trial: FaultExperiment = async (faults) =>
    times.every((time) => faults.some(({ at }) => at === time));
  return new FaultRemoval(SCRIPT, 10, trial);
}

test('a suspect is confirmed only if the violation needs it', async () => {
  expect(await needing(2).test(1)).toMatchObject({ fault: { at: 2 }, removal: { without: { failed: 0 } } });
  expect(await needing(2).test(3)).toBe('refuted');
  expect(await needing(2).test(0)).toBe('refuted');
  expect(await needing(2, 4).test(1)).toMatchObject({ fault: { at: 2 }, removal: { needsLater: true } });
});

test.each([1, 3, 5])('bisection finds the fault at %i', async (at) => {
  expect(await needing(at).search()).toMatchObject({
    fault: { at },
    removal: { with: { failed: 3, runs: 3 } },
  });
});

test('no fault is named if none is needed, if the script does not fail, or if a fault only shifts the timing', async () => {
  expect(await needing().search()).toBeUndefined();
  expect(await needing(9).search()).toBeUndefined();
  const byTiming: FaultExperiment = async (faults, branchAt) =>
    branchAt !== undefined || faults.some(({ at }) => at === 3);
  expect(await new FaultRemoval(SCRIPT, 10, byTiming).search()).toBeUndefined();
});

test('runs without a result decide nothing', async () => {
  const stopped = new FaultRemoval(SCRIPT, 10, async () => undefined);
  expect([await stopped.test(1), await stopped.search()]).toEqual([undefined, undefined]);
});
