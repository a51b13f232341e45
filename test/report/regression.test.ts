import { Chalk } from 'chalk';
import { expect, test } from 'vitest';
import { caseOf } from '../../src/cli/reports/regression.ts';
import type { RunResult } from '../../src/run/pool/run-task.ts';

const telling = {
  recordOf: () => {
    throw new Error('a pass needs no record');
  },
  style: { paint: new Chalk({ level: 0 }), width: 100 },
};
const passed = (seed: number) =>
  ({ state: 'judged', seed, took: 1, outcome: { valid: true, verdicts: [] } }) as unknown as RunResult;

function tried(ended: number, asked: number) {
  const results = Array.from({ length: ended }, (_, i) => passed(i + 2));
  const others = { results, asked, repeats: true, before: { failed: 3, runs: 10 } };
  return caseOf('a.yaml', { result: passed(1), others }, { passes: true }, telling);
}

test('a saved test has passed once all runs under other seeds have', () => {
  expect(tried(9, 9)).toMatchObject({
    state: 'passed',
    found: 'no violation in 10 runs; the old program failed in 3 of 10',
  });
});

test('one that was stopped among these runs has not, and says how many there were', () => {
  expect(tried(4, 9)).toMatchObject({
    state: 'stopped',
    found: 'passes with its own seed and 4 of 9 others, then it was stopped',
  });
});
