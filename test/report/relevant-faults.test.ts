import { expect, test } from 'vitest';
import { crashes } from '../../checkers/any-run/crashes.ts';
import { failures } from '../../checkers/any-run/failures.ts';
import { promises } from '../../checkers/any-run/promises.ts';
import { type Anomaly, type Checker, DEFAULT_BUDGET } from '../../checkers/checker.ts';
import { faultsOf } from '../../checkers/history/fault-spans.ts';
import { setFull } from '../../checkers/sets/set-full.ts';
import { historyOf } from '../../histories/builder.ts';
import { OK, type OpEvent } from '../../histories/op.ts';
import { violationOf } from '../../src/debug/why/violation.ts';
import { proofOf } from '../../src/report/proof.ts';
import { findingOf } from '../../src/report/record/judged.ts';

const S = 1e9;

const op = (at: number, f: string, value: unknown, result = value): OpEvent[] => [
  { time: at * S, process: 0, type: 'invoke', f, value, node: 'n1' },
  { time: at * S + 1, process: 0, type: 'ok', f, value: result, node: 'n1' },
];
const nemesis = (at: number, f: string, node: string): OpEvent[] => [
  { time: at * S, process: 'nemesis', type: 'invoke', f, value: { node } },
  { time: at * S, process: 'nemesis', type: 'info', f, value: null },
];
const kill = (at: number, node = 'n1') => [
  ...nemesis(at, 'process/kill', node),
  ...nemesis(at + 0.5, 'process/start', node),
];
const pause = (at: number) => [
  ...nemesis(at, 'process/pause', 'n2'),
  ...nemesis(at + 0.5, 'process/resume', 'n2'),
];
const event = (at: number, f: string, value: object, node?: string): OpEvent[] => [
  { time: at * S, process: 'nemesis', type: 'info', f, value, ...(node && { node }) },
];

function explain(checker: Checker, ...events: OpEvent[][]) {
  const history = historyOf(events.flat());
  const verdict = checker.check(history, { budget: DEFAULT_BUDGET });
  const finding = findingOf(verdict, history)!;
  expect(violationOf([verdict], history).shown).toBe(finding.time);
  return {
    time: Math.round(finding.time! / S),
    faults: finding.faults.map(({ begin }) => begin / S),
    values: finding.operations.map(({ asked }) => asked),
  };
}

test('a lost write is shown with the faults until the first read that missed it', () => {
  const before = [kill(1), op(2, 'add', 7), kill(3), kill(4), op(5, 'read', null, [])];
  const later = [6, 7, 8, 9, 10].map((at) => kill(at, 'n2'));
  expect(explain(setFull(), ...before, ...later, op(20, 'read', null, []))).toMatchObject({
    time: 20,
    faults: [3],
  });
});

test('a partition during a lost write is shown, however many crashes followed', () => {
  const grudge = { n1: ['n2'] };
  const cut: OpEvent[] = nemesis(1, 'network/cut', 'n1').map((part) => ({ ...part, value: { grudge } }));
  const crashes = ['n1', 'n2', 'n3', 'n4'].map((node, i) => kill(3 + i, node));
  const { faults } = explain(setFull(), cut, op(2, 'add', 7), ...crashes, op(9, 'read', null, []));
  expect(faults).toEqual([1, 3, 4, 5]);
});

/** The events of an operation or a fault that completes at `end`, for a history that is then sorted. */
const lasting = (
  [invocation, completion]: OpEvent[],
  end: number,
  more: Partial<OpEvent> = {},
): OpEvent[] => [
  { ...invocation!, ...more, type: 'invoke' },
  { ...completion!, ...more, time: end * S },
];
const sorted = (...events: OpEvent[][]) => events.flat().sort((a, b) => a.time - b.time);

test.each<[string, OpEvent[][]]>([
  ['a slow read began first', [lasting(op(3, 'read', null, []), 8, { process: 1 }), kill(5)]],
  [
    'an aimed kill was waiting',
    [lasting(nemesis(3, 'process/kill', 'n1'), 5, { value: { node: 'n1', on: 'sync' } })],
  ],
  ['no fault lies between the write and the miss', [kill(5)]],
])('a fault after the first miss is not blamed if %s', (_, more) => {
  const events = sorted(pause(1), op(2, 'add', 7), op(4, 'read', null, []), op(9, 'read', null, []), ...more);
  expect(explain(setFull(), events).faults).toEqual([1]);
});

test('a fault after a miss on another node is shown, since that read may only be stale', () => {
  const elsewhere = op(3, 'read', null, []).map((part) => ({ ...part, node: 'n2' }));
  const events = [op(2, 'add', 7), elsewhere, kill(5), op(9, 'read', null, [])];
  expect(explain(setFull(), ...events).faults).toEqual([5]);
});

test('a fault after a stale read is not blamed', () => {
  const events = [pause(1), op(2, 'add', 7), op(3, 'read', null, []), kill(4), op(5, 'read', null, [7])];
  expect(explain(setFull({ linearizable: true }), ...events).faults).toEqual([1]);
});

test('a fault that a write has survived is not blamed', () => {
  const events = [op(1, 'add', 7), kill(2), op(3, 'read', null, [7]), kill(4), op(5, 'read', null, [])];
  expect(explain(setFull(), ...events).faults).toEqual([4]);
});

test('a final invariant fails at its own time, and shows the operations that its details name', () => {
  const payments = Array.from({ length: 12 }, (_, i) => op(1 + i / 100, 'pay', `order-${i}`));
  const failed = { promise: 'always', name: 'kept', held: false, details: "{ missing: [ 'order-1' ] }" };
  expect(explain(promises(), ...payments, kill(3), event(14, 'promise', failed))).toEqual({
    time: 14,
    faults: [3],
    values: ['order-1'],
  });
});

test('a failed comparison shows the operations whose values differ, and a count selects none', () => {
  const adds = [1, 2, 3].map((n) => op(n, 'add', n));
  const failed = (actual: string, expected: string) => event(9, 'test/failed', { actual, expected });
  expect(explain(failures(), ...adds, failed('[ 1, 3 ]', '[ 1, 2, 3 ]')).values).toEqual([2]);
  expect(explain(failures(), ...adds, failed('2', '3')).values).toEqual([]);
});

test('a crash is shown with the fault on its node, however many others followed', () => {
  const events = [
    kill(1),
    ...[2, 3, 4, 5, 6].map(pause),
    event(8, 'process/exit', { code: 1 }, 'n1'),
    kill(9),
  ];
  expect(explain(crashes(), ...events)).toMatchObject({ time: 8, faults: [1, 4, 5, 6] });
});

/** The times of the faults that are shown with a counterexample of the operations that begin at these times. */
function faultsFor(times: readonly number[], events: OpEvent[][], more: Partial<Anomaly> = {}): number[] {
  const history = historyOf(events.flat());
  const ops = times.map((at) => events.flat().findIndex(({ time }) => time === at * S + 1));
  const entries = more.entries?.map(({ place }) => ({ event: ops[0]!, place }));
  const anomaly = { kind: more.kind ?? 'divergence', message: '', ops, entries };
  return proofOf(anomaly, history, faultsOf(history).spans).faults.map(({ begin }) => begin / S);
}

test('a violation after the faults is shown with the latest fault of each kind, and the latest on its node', () => {
  const events = [kill(1), kill(2), kill(3, 'n3'), pause(4), pause(5), op(6, 'read', null), kill(7)];
  expect(faultsFor([6], events)).toEqual([2, 3, 5]);
});

test('final reads do not make later faults relevant, except the next that destroys data', () => {
  const events = [
    pause(1),
    op(1.6, 'add', 7),
    pause(2),
    kill(3),
    kill(4),
    pause(5),
    nemesis(6, 'heal', 'n1'),
  ];
  expect(faultsFor([1.6, 9], [...events, op(9, 'read', null)])).toEqual([1, 3]);
});

test('a register loses a write at the first read of the older value', () => {
  const events = [op(1, 'write', 1), op(2, 'write', 2), kill(3), op(4, 'read', null, 1), kill(5, 'n2')];
  expect(faultsFor([1, 2, 9], [...events, op(9, 'read', null, 1)], { kind: 'lost' })).toEqual([3]);
});

test('a fault while a client only waits for its timeout is not blamed', () => {
  const timeout = lasting(op(2, 'write', 1), 6, { process: 1, type: 'info' });
  const history = historyOf(sorted(pause(1), timeout, op(3, 'read', null, 1), kill(4)));
  const ops = [history.type.indexOf(OK), history.length - 1];
  const { faults } = proofOf({ kind: 'nonlinearizable', message: '', ops }, history, faultsOf(history).spans);
  expect(faults.map(({ begin }) => begin / S)).toEqual([1]);
});

test('an entry of a log is dated by its operation', () => {
  const events = [pause(1), op(2, 'broadcast', 7), pause(3), op(4, 'broadcast', 8), nemesis(6, 'heal', 'n1')];
  const log = op(9, 'log', null, [8, 7]);
  expect(faultsFor([9], [...events, log], { entries: [{ event: 0, place: 1 }] })).toEqual([1]);
});
