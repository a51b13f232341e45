// @module-tag slow
import { expect, test } from 'vitest';
import { historyOf } from '../../../histories/builder.ts';
import { throwIfModuleMissing } from '../../../src/debug/why/missing-module.ts';
import { violationOf } from '../../../src/debug/why/violation.ts';

test('a contradiction between logs is as old as the decision that it is about', () => {
  const command = { process: 0, f: 'command', node: 'n1' } as const;
  const log = { process: 1, f: 'log', node: 'n2' } as const;
  const history = historyOf([
    { ...command, type: 'invoke', value: 'attack', time: 10 },
    { ...command, type: 'ok', value: { council: 1, decision: 'attack' }, time: 20 },
    { ...command, type: 'invoke', value: 'attack', time: 30 },
    { ...command, type: 'ok', value: { council: 2, decision: 'attack' }, time: 40 },
    { process: 'nemesis', type: 'invoke', f: 'heal', value: null, time: 50 },
    { process: 'nemesis', type: 'info', f: 'heal', value: null, time: 51 },
    { ...log, type: 'invoke', value: null, time: 60 },
    { ...log, type: 'ok', value: [[1, 'retreat']], time: 70 },
  ]);
  const anomaly = { kind: 'agreement', message: '', ops: [6], parts: [], entries: [{ event: 7, place: 0 }] };
  const verdict = { checker: 'agreement', valid: false, anomalies: [anomaly], counts: {}, vacuous: [] };
  expect(violationOf([verdict as never], history)).toMatchObject({ complete: 20, shown: 70 });
});

test('a run that failed because a package was missing has no moment to look for', () => {
  const outcomeOf = (message: string) => {
    const anomaly = { kind: 'failed', message, ops: [0] };
    return {
      verdicts: [{ checker: 'failures', valid: false, anomalies: [anomaly], counts: {}, vacuous: [] }],
    };
  };
  const missing = outcomeOf(
    "Error: Cannot find package 'express' imported from api.mjs at api.test.mjs:3:53",
  );
  expect(() => throwIfModuleMissing(missing)).toThrow('"express" is missing');
  expect(() => throwIfModuleMissing(outcomeOf('AssertionError: 1 == 2'))).not.toThrow();
});

/** The times of a violation whose counterexample consists of the operations at `ops`. Each operation is `[f, result, type, start, end]`. */
function timesOf(
  kind: string,
  ops: number[],
  operations: [string, unknown, 'ok' | 'info', number, number][],
  readsAreCurrent: boolean,
) {
  const events = operations.flatMap(([f, value, type, start, end], process) => [
    { process, f, type: 'invoke' as const, value: f === 'read' ? null : value, time: start },
    { process, f, type, value, time: end },
  ]);
  const history = historyOf(events.toSorted((a, b) => a.time - b.time));
  const anomaly = { kind, message: '', ops: ops.map((process) => history.process.lastIndexOf(process)) };
  const verdict = { checker: 'set-full', valid: false, anomalies: [anomaly], counts: {}, vacuous: [] };
  const { shown, noticed, latestCause } = violationOf([verdict as never], history, readsAreCurrent);
  return { shown, noticed, latestCause };
}

test.each([
  [true, 40],
  [false, 100],
])(
  'if reads are current (%s), no fault after the first miss has caused a loss',
  (areCurrent, latestCause) => {
    const operations: Parameters<typeof timesOf>[2] = [
      ['add', 50, 'ok', 10, 20],
      ['read', [], 'ok', 30, 40],
      ['read', [], 'ok', 90, 100],
    ];
    expect(timesOf('lost', [0, 2], operations, areCurrent)).toEqual({ shown: 100, noticed: 40, latestCause });
  },
);

test('no fault during the wait for a timeout has caused an earlier wrong result', () => {
  const operations: Parameters<typeof timesOf>[2] = [
    ['write', 1, 'info', 10, 100],
    ['read', 1, 'ok', 20, 30],
    ['read', null, 'ok', 40, 50],
  ];
  expect(timesOf('stale-read', [0, 1, 2], operations, false)).toMatchObject({ shown: 100, latestCause: 50 });
});
