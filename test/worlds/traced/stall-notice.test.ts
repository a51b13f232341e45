import { expect, test } from 'vitest';
import { MILLISECOND, SECOND } from '../../../src/core/world/nanos.ts';
import { StallNotice } from '../../../src/worlds/traced/kernel/time/stall-notice.ts';

/** The notices after 30 samples, each `realStep` ms and `virtualStep` ns after the one before. Every fifth sample is of `cron`. */
function noticesOf(realStep: (i: number) => number, virtualStep: number, isSpinning = false) {
  const notices: string[] = [];
  let real = 0;
  const stall = new StallNotice(
    () => real,
    (text) => void notices.push(text),
  );
  for (let i = 0; i < 30; i++) {
    real += realStep(i);
    stall.sample(
      { program: i % 5 === 0 ? 'cron' : 'db', machine: { id: 'n1', now: i * virtualStep } },
      isSpinning,
    );
  }
  return notices;
}

test('ten seconds without progress name the busiest program, once', () => {
  expect(noticesOf(() => 1_000, MILLISECOND)).toEqual([
    'no progress for 10 s: db on host n1 is busy, at 0.0 s of virtual time',
  ]);
});

test('time that passes while a spinning thread is preempted is no progress', () => {
  expect(noticesOf(() => 1_000, SECOND, true)).toEqual([expect.stringContaining('db on host n1')]);
});

test('a slow run and a suspended run get no notice', () => {
  expect(noticesOf(() => 1_000, 50 * MILLISECOND)).toEqual([]);
  expect(noticesOf((i) => (i === 10 ? 3_600_000 : 1), 0)).toEqual([]);
});
