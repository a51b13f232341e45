// @module-tag slow
// @module-tag traced
import { expect, onTestFinished, test, vi } from 'vitest';
import { ComputeLimit } from '../../../src/worlds/traced/kernel/time/compute-limit.ts';

test('only the first preemption of a run waits for 30 CPU seconds', () => {
  const limit = new ComputeLimit();
  expect([2, 29, 30, 2].map((seconds) => limit.preempts(seconds))).toEqual([false, false, true, true]);
});

test('MOMUS_PREEMPT_AFTER must be a number', () => {
  vi.stubEnv('MOMUS_PREEMPT_AFTER', '2m');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(() => new ComputeLimit()).toThrow('MOMUS_PREEMPT_AFTER: expected a positive number');
});
