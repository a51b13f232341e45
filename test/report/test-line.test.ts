import { Chalk } from 'chalk';
import { expect, test } from 'vitest';
import { testLine } from '../../src/cli/reports/test-line.ts';
import type { CrashedRun, RunResult } from '../../src/run/pool/run-task.ts';

const STYLE = { paint: new Chalk({ level: 0 }), width: 100 };

function judged(valid: boolean): RunResult {
  const spec = { world: 'sim' };
  return {
    state: 'judged',
    seed: 1,
    outcome: { valid, spec, counts: { nanos: 1e9 } },
  } as unknown as RunResult;
}

const [passed, failed] = [judged(true), judged(false)];
const stopped: RunResult = { state: 'stopped', seed: 3, run: undefined };
const crashed: CrashedRun = { state: 'crashed', seed: 4, error: 'oh', blame: 'momus', run: undefined };
const line = (asked: number, ...results: RunResult[]) => testLine('a test', results, asked, 6, STYLE);

test('a test has a tick once all its seeds have passed', () => {
  expect(line(2, passed, passed)).toBe('✓ a test  2 seeds · 2 s of virtual time');
});

test('a test that was stopped has no tick, and only the seeds that ended are counted', () => {
  expect(line(1)).toBe('- a test  stopped before its end');
  expect(line(50)).toBe('- a test  stopped before the first of 50 seeds had ended');
  expect(line(50, stopped)).toBe(line(50));
  expect(line(50, passed, passed, stopped)).toBe(
    '- a test  stopped after 2 of 50 seeds · 2 s of virtual time',
  );
});

test('a failure counts though the test was stopped after it', () => {
  expect(line(50, passed, failed, crashed, stopped)).toBe(
    '✗ a test  2 of 3 seeds failed, stopped after 3 of 50 seeds · 2 s of virtual time',
  );
});
