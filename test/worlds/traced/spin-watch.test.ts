// @module-tag slow
// @module-tag traced
import { expect, onTestFinished, test, vi } from 'vitest';
import { NEWEST } from '../../../src/core/world/semantics.ts';
import { ComputeLimit } from '../../../src/worlds/traced/kernel/time/compute-limit.ts';
import { SpinWatch } from '../../../src/worlds/traced/kernel/time/spin-watch.ts';

/** The second of CPU time in which a thread that reads the clock so often per second is preempted; null if it ends first, after `total` reads. */
function preemptedAt(perSecond: number, total = Number.POSITIVE_INFINITY): number | null {
  const watch = new SpinWatch();
  for (let second = 1; second * perSecond < total; second++)
    if (watch.onSecond(second * perSecond)) return second;
  return null;
}

test('a loop of 40 million clock reads is not preempted, on slow machines as on fast ones', () => {
  for (const perSecond of [2e6, 13e6, 100e6]) expect(preemptedAt(perSecond, 40e6)).toBeNull();
});

test('an endless loop of clock reads is preempted in the end', () => {
  expect(preemptedAt(10e6)).toBe(5);
});

test('a thread that computes may be preempted after two seconds, even if it reads the clock now and then', () => {
  for (const perSecond of [0, 1_000]) expect(preemptedAt(perSecond)).toBe(2);
});

test('only the first preemption of a run waits for 30 CPU seconds', () => {
  const limit = new ComputeLimit(NEWEST);
  expect([2, 29, 30, 2].map((seconds) => limit.preempts(seconds))).toEqual([false, false, true, true]);
});

test('MOMUS_PREEMPT_AFTER must be a number', () => {
  vi.stubEnv('MOMUS_PREEMPT_AFTER', '2m');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(() => new ComputeLimit(NEWEST)).toThrow('MOMUS_PREEMPT_AFTER: expected a positive number');
});
