import { expect, test } from 'vitest';
import { MILLISECOND, SECOND } from '../../../src/core/world/nanos.ts';
import { ComputeLimit } from '../../../src/worlds/traced/kernel/time/compute-limit.ts';
import { StallNotice } from '../../../src/worlds/traced/kernel/time/stall-notice.ts';

/** The notices after 30 samples, each `cpuStep` ms of CPU time and `virtualStep` ns after the one before. Every third sample is of `cron`. */
function noticesOf(cpuStep: number, virtualStep: number, isSpinning = false, advice?: string) {
  const notices: string[] = [];
  const stall = new StallNotice({ read: () => cpuStep, reset() {} }, (text) => void notices.push(text));
  for (let i = 0; i < 30; i++) {
    const program = i % 3 === 0 ? 'cron' : 'db';
    const process = { program, realId: 1, machine: { id: 'n1', now: i * virtualStep } };
    stall.sample(process, () => `${program}_loop`, isSpinning, advice);
  }
  return notices;
}

test('ten CPU seconds without progress name the busiest program and its place, once', () => {
  expect(noticesOf(1_000, MILLISECOND)).toEqual([
    'no progress for 10 s of CPU time: db on host n1 is busy in db_loop, at 0.0 s of virtual time',
  ]);
});

test('the notice names the preemption limit only while a thread waits for it', () => {
  const limit = new ComputeLimit();
  expect(noticesOf(1_000, 0, false, limit.adviceAfter(10))[0]).toMatch(/after 30 s.*MOMUS_PREEMPT_AFTER=2/);
  expect(limit.adviceAfter(1)).toBeUndefined();
  limit.preempts(30);
  expect(limit.adviceAfter(10)).toBeUndefined();
});

test('time that passes while a spinning thread is preempted is no progress', () => {
  expect(noticesOf(1_000, SECOND, true)).toEqual([expect.stringContaining('db on host n1')]);
});

test('a slow run, and a run that gets little CPU time, get no notice', () => {
  expect(noticesOf(1_000, 50 * MILLISECOND)).toEqual([]);
  expect(noticesOf(100, 0)).toEqual([]);
});
