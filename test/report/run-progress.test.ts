import { afterEach, expect, test, vi } from 'vitest';
import type { Op } from '../../histories/op.ts';
import { describeRun, describeSlowRun } from '../../src/cli/reports/run-progress.ts';
import { withRunProgress } from '../../src/cli/terminal/progress.ts';
import type { Terminal } from '../../src/cli/terminal/terminal.ts';
import { ProgressMeter } from '../../src/run/pool/run-progress.ts';

afterEach(() => vi.useRealTimers());

const event = (seconds: number, f = 'read') =>
  ({ time: seconds * 1e9, f, process: f === 'heal' ? 'nemesis' : 0 }) as Op;

test('another thread sees the phase of a run, and the time since its first event', () => {
  const meter = new ProgressMeter();
  const seen = () => describeRun(new ProgressMeter(meter.slots).progress);
  meter.begin(60e9, 'starting');
  expect(seen()).toBe('starting the servers');
  for (const seconds of [5, 17.5]) meter.onEvent(event(seconds));
  expect(seen()).toBe('12 of 60 s of the workload');
  for (const next of [event(20, 'heal'), event(21)]) meter.onEvent(next);
  expect(seen()).toMatch(/^healing/);
});

test('only a slow run is described', () => {
  const run = { phase: 'starting', time: 0, timeLimit: 1e9 } as const;
  expect(describeSlowRun([{ ...run, elapsed: 2_000 }])).toEqual([]);
  expect(describeSlowRun([{ ...run, elapsed: 40_000, stalled: 8_000 }])).toEqual([
    'one run has taken 40 s: starting the servers, computing without progress for 8 s',
  ]);
});

test('a single run prints a line every ten seconds until it ends', async () => {
  vi.useFakeTimers();
  const lines: string[] = [];
  const err: Terminal['err'] = (line, as) => as === 'progress' && lines.push(line);
  const terminal = { watched: false, err } as Terminal;
  const run = { phase: 'checking', time: 0, timeLimit: 1e9, elapsed: 0 } as const;
  await withRunProgress(
    () => run,
    terminal,
    () => vi.advanceTimersByTimeAsync(25_000),
  );
  await vi.advanceTimersByTimeAsync(60_000);
  expect(lines).toEqual(['after 10 s: checking the history', 'after 20 s: checking the history']);
});
