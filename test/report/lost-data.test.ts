import { expect, test } from 'vitest';
import { type Checker, DEFAULT_BUDGET } from '../../checkers/checker.ts';
import { counter } from '../../checkers/counters/counter.ts';
import { listAppend } from '../../checkers/transactions/list-append.ts';
import { historyOf } from '../../histories/builder.ts';
import type { OpEvent } from '../../histories/op.ts';
import { findingOf } from '../../src/report/record/judged.ts';

type Step = readonly [f: string, asked: unknown, answered?: unknown];

/** The finding for operations that run one after another, each in its own process. */
function findingFor(checker: Checker, ...steps: Step[]) {
  const events = steps.flatMap(([f, asked, answered = asked], i): OpEvent[] => {
    const process = f === 'heal' ? 'nemesis' : i;
    return [
      { time: 2 * i, process, type: 'invoke', f, value: asked },
      { time: 2 * i + 1, process, type: f === 'heal' ? 'info' : 'ok', f, value: answered },
    ];
  });
  const history = historyOf(events);
  return findingOf(checker.check(history, { budget: DEFAULT_BUDGET }), history);
}

const HEAL: Step = ['heal', null];
const append = (element: number): Step => ['txn', [['append', 'a', element]]];
const readList = (...list: number[]): Step => ['txn', [['r', 'a', null]], [['r', 'a', list]]];
const add = (delta: number): Step => ['add', delta];
const read = (sum: number): Step => ['read', null, sum];

test('an append that the list has skipped is lost, and the anomaly keeps its name', () => {
  const steps = [append(1), append(2), append(3), readList(1, 3)];
  expect(findingFor(listAppend(), ...steps)).toMatchObject({
    kind: 'G0-realtime',
    message: expect.stringMatching(/^An acknowledged write is lost: T3 appended 2 to a,/),
  });
  expect(findingFor(listAppend({ model: 'serializable' }), ...steps)).toBeUndefined();
});

test('the last append is lost if a final read lacks it, but not if the read may be stale', () => {
  expect(findingFor(listAppend(), append(1), append(2), HEAL, readList(1))!.loss).toContain('appended 2');
  expect(findingFor(listAppend(), append(1), append(2), readList(1))!.loss).toBeUndefined();
  expect(findingFor(listAppend(), append(1), HEAL, readList(), readList(1))!.loss).toBeUndefined();
});

test('increments are lost if the counter never catches up', () => {
  expect(findingFor(counter(), add(5), add(1), read(5))).toMatchObject({
    kind: 'out-of-bounds',
    message: expect.stringMatching(/^Acknowledged increments are lost: .* 5 instead of at least 6\./),
  });
  expect(findingFor(counter(), add(5), add(1), read(5), read(6))!.loss).toBeUndefined();
  expect(findingFor(counter(), add(5), add(-1), read(3))!.loss).toBeUndefined();
});
