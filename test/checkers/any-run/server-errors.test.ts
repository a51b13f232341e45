import { expect, test } from 'vitest';
import { type ServerErrorsOptions, serverErrors } from '../../../checkers/any-run/server-errors.ts';
import { DEFAULT_BUDGET } from '../../../checkers/checker.ts';
import { HistoryBuilder } from '../../../histories/builder.ts';
import { internalErrorIn } from '../../../src/core/errors/error-table.ts';

const MALFORMED = 'database disk image is malformed';

/** Checks a history of faults (`disk/...`), failed maintenance (`maintenance: REASON`) and reads that fail with an error. */
function verdictOf(steps: readonly string[], options?: ServerErrorsOptions, node?: string) {
  const builder = new HistoryBuilder();
  for (const [time, step] of steps.entries()) {
    if (step.startsWith('maintenance: ')) {
      const value = { operation: 'vacuum', reason: step };
      builder.append({ time, process: 'nemesis', type: 'info', f: 'maintenance/failed', value });
    } else if (step.startsWith('disk/')) {
      for (const type of ['invoke', 'info'] as const)
        builder.append({ time, process: 'nemesis', type, f: step, value: { node: 'n1' } });
    } else {
      builder.append({ time, process: 0, type: 'invoke', f: 'read', value: null, node });
      builder.append({ time, process: 0, type: 'fail', f: 'read', value: null, error: step });
    }
  }
  return serverErrors(options).check(builder.build(), { budget: DEFAULT_BUDGET });
}

test.each([
  [[MALFORMED], false],
  [['XX000: variable not found in subplan target list'], false],
  [['maintenance: Error: XX002: failed to re-find parent key'], false],
  [['disk/lose-unsynced', 'disk/eio', MALFORMED], false],
  [[MALFORMED, 'disk/corrupt'], false],
  [['disk/bit-flip', MALFORMED], true],
  [['disk/enospc', 'maintenance: Error: XX000: could not write init file'], true],
  [['XX000: could not write init file', 'disk/enospc'], false],
  [['disk/enospc', 'XX000: variable not found in subplan target list'], false],
  [['XX000: tuple concurrently updated'], true],
  [['key XX001 is missing', 'timeout'], true],
])('%j is valid: %s', (steps, valid) => {
  expect(verdictOf(steps).valid).toBe(valid);
});

test('a corruption that found no file explains no error', () => {
  const builder = new HistoryBuilder();
  const fault = { time: 0, process: 'nemesis', f: 'disk/corrupt' } as const;
  builder.append({ ...fault, type: 'invoke', value: { node: 'n1' } });
  builder.append({ ...fault, type: 'info', value: 'no such file' });
  builder.append({ time: 1, process: 0, type: 'invoke', f: 'read', value: null });
  builder.append({ time: 1, process: 0, type: 'fail', f: 'read', value: null, error: MALFORMED });
  expect(serverErrors().check(builder.build(), { budget: DEFAULT_BUDGET }).valid).toBe(false);
});

test('errors that differ only in their numbers are one anomaly, which quotes the first', () => {
  const { anomalies, counts } = verdictOf([7, 8].map((n) => `XX001: invalid page in block ${n}`));
  expect(anomalies).toMatchObject([{ kind: 'internal-error', error: 'XX001: invalid page in block 7' }]);
  expect(counts['internal-error']).toBe(2);
});

test('a failure that a function test has declared as expected is a blind spot', () => {
  const options = { expectsFailures: true };
  expect(verdictOf([MALFORMED], options)).toMatchObject({
    valid: true,
    vacuous: [expect.stringContaining(MALFORMED)],
  });
  expect(verdictOf(['disk/corrupt', MALFORMED], options).vacuous).toEqual([]);
});

test.each([
  ['disk/bit-flip', MALFORMED],
  ['disk/enospc', 'XX000: could not write init file'],
])('%s on another node leaves a blind spot', (...steps) => {
  const spotsOn = (node: string) => Object.values(verdictOf(steps, { clientHost: 'test' }, node).names ?? {});
  expect(['n1', 'n2', 'test'].map(spotsOn)).toEqual([[], ['excused-corruption'], []]);
});

test('a run without faults shows each error that the client does not know', () => {
  const errors = ['deadlock', 'no such column: x', 'no such column: x', 'out of memory'];
  expect(verdictOf(errors, { hasErrorCodes: true }).vacuous).toEqual([
    expect.stringMatching(/2 operations .*: no such column: x$/),
    expect.stringMatching(/1 operation .*: out of memory$/),
  ]);
  expect(verdictOf(['disk/slow', ...errors], { hasErrorCodes: true }).vacuous).toEqual([]);
});

test('an internal error is recognized by its code, also as the cause of another error', () => {
  const cause = Object.assign(new Error('bogus page'), { code: 'XX002' });
  expect(internalErrorIn(new Error('query failed', { cause }))).toBe('XX002: bogus page');
  expect(internalErrorIn(Object.assign(new Error('deadlock detected'), { code: '40P01' }))).toBeUndefined();
});
