import { expect, test } from 'vitest';
import { failures, lastOutput } from '../../../checkers/any-run/failures.ts';
import { DEFAULT_BUDGET } from '../../../checkers/checker.ts';
import { historyOf } from '../../../histories/builder.ts';

const failed = (value: unknown, error: string) =>
  historyOf([{ time: 0, process: 'nemesis', type: 'info', f: 'test/failed', value, error }]);

const check = (history: ReturnType<typeof historyOf>, ofCheckers?: boolean) =>
  failures(ofCheckers === undefined ? {} : { ofCheckers }).check(history, { budget: DEFAULT_BUDGET });

test('a test that threw is an anomaly with its place and its whole message', () => {
  const value = {
    at: 'api.test.mjs:7:3',
    stack: ['api.test.mjs:7:3'],
    message: 'not equal:\n- 1\n+ 2',
    output: { api: ['1.081 s  listening'] },
  };
  const history = failed(value, 'AssertionError: not equal: - 1 + 2');
  expect(lastOutput(history)).toEqual({ api: ['1.081 s  listening'] });
  const { valid, anomalies } = check(history);
  expect(valid).toBe(false);
  expect(anomalies).toEqual([
    {
      kind: 'failed',
      error: 'AssertionError: not equal: - 1 + 2',
      at: 'api.test.mjs:7:3',
      message: 'not equal at api.test.mjs:7:3',
      ops: [0],
      stack: ['- 1', '+ 2', 'at api.test.mjs:7:3'],
    },
  ]);
});

test('what a checker had found is left to its own verdict where that stands beside, and only there', () => {
  const history = failed({ at: null, stack: [], checker: 'linearizable' }, 'Error: linearizable: stale read');
  expect(check(history).valid).toBe(false);
  expect(check(history, false).valid).toBe(true);
});

test('a history without a failure is valid', () => {
  const history = historyOf([
    { time: 0, process: 'nemesis', type: 'info', f: 'process/kill', value: 'killed' },
  ]);
  expect(check(history).valid).toBe(true);
  expect(lastOutput(history)).toEqual({});
});
