import { Chalk } from 'chalk';
import { expect, test } from 'vitest';
import { historyOf } from '../../histories/builder.ts';
import { formatManyRuns, type RunDescriptions } from '../../src/cli/reports/many-runs.ts';
import type { TestSpec } from '../../src/core/spec/test-spec.ts';
import { summarizeVerdicts } from '../../src/report/record/judged.ts';
import { recordOf } from '../../src/report/record/record.ts';
import type { CrashedRun, JudgedRun } from '../../src/run/pool/run-task.ts';

const STYLE = { paint: new Chalk({ level: 0 }), width: 100 };
const model = { network: 'fair-loss', nodes: 'crash-stop', timing: 'asynchronous' } as const;
const spec = { system: 'echo', model, bugs: [], nemeses: [], nodes: 3 } as unknown as TestSpec;

function judged(seed: number, valid: boolean, vacuous: string[] = []): JudgedRun {
  const anomalies = valid ? [] : [{ kind: 'stale', message: `story of seed ${seed}`, ops: [] }];
  const verdict = { checker: 'c', valid, anomalies, counts: {}, vacuous };
  const counts = { operations: 1_000, faults: 2 };
  const outcome = { spec, valid, verdicts: [verdict], beyond: [], fingerprint: 'f', counts };
  const found = summarizeVerdicts([verdict], historyOf([]));
  return { state: 'judged', seed, outcome, judged: found, took: 1, run: undefined, notKept: undefined };
}

const DESCRIPTIONS: RunDescriptions = {
  record: ({ outcome, judged }) => recordOf(outcome, judged, { momus: 'momus' }),
  replay: ({ seed }) => `replay ${seed}`,
  tested: ({ seed }) => `echo, seed ${seed}`,
};

const crashed: CrashedRun = {
  state: 'crashed',
  seed: 9,
  error: 'Error: oh\n  at x',
  blame: 'momus',
  run: undefined,
};
const report = (...runs: (JudgedRun | CrashedRun)[]) =>
  formatManyRuns(runs, runs.length, DESCRIPTIONS, STYLE).split('\n');

test('the first violation is shown, then the totals, then each failure with its replay', () => {
  const lines = report(judged(1, true), judged(2, false), judged(3, false), crashed);
  expect(lines[0]).toBe(
    'seed 2  ✗ stale - violated within its model (fair-loss / crash-stop / asynchronous)',
  );
  expect(lines).toContain('  story of seed 2');
  expect(lines).not.toContain('  story of seed 3');
  expect(lines).toContain('4 runs: ✗ 2 invalid, ✗ 1 crashed, ✓ 1 valid · 3,000 operations, 6 faults');
  expect(lines.slice(-4)).toEqual([
    '  seed  found             replay',
    '  2     stale             replay 2',
    '  3     stale             replay 3',
    '  9     crash: Error: oh  replay 9',
  ]);
});

test('where nothing was violated, a run that could not be judged is told with its reason', () => {
  const run = judged(2, true);
  const [verdict] = run.outcome.verdicts;
  const verdicts = [{ ...verdict!, valid: 'unknown' as const, reason: 'the budget ran out' }];
  const outcome = { ...run.outcome, valid: 'unknown' as const, verdicts };
  const unknown = { ...run, outcome, judged: summarizeVerdicts(verdicts, historyOf([])) };
  expect(report(judged(1, true), unknown)).toContain('    the budget ran out');
});

test('runs that all pass are one line', () => {
  expect(report(judged(1, true), judged(2, true))).toEqual([
    '2 runs: ✓ 2 valid · 2,000 operations, 4 faults',
  ]);
});

test('passes that prove little are told with the first seed', () => {
  const lines = report(judged(1, true), judged(2, true, ['no read']), judged(3, true, ['no read']));
  expect(lines).toContain(
    '! 2 runs, for example seed 2: no read, so the pass proves little [vacuous-check:c]',
  );
});

test('runs that were stopped are left out of the count', () => {
  const stopped = { state: 'stopped', seed: 2, run: undefined } as const;
  const text = formatManyRuns([judged(1, true), stopped], 5, DESCRIPTIONS, STYLE);
  expect(text).toBe('stopped after 1 of 5 runs: ✓ 1 valid · 1,000 operations, 2 faults');
});

test('of very many failures ten are listed', () => {
  const lines = report(...Array.from({ length: 30 }, (_, seed) => judged(seed, false)));
  expect(lines.filter((line) => line.includes('replay '))).toHaveLength(10);
  expect(lines.at(-1)).toBe('  and 20 more, in index.jsonl of the store');
});
