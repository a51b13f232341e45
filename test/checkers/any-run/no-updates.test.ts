import { expect, test } from 'vitest';
import { hasEffectiveUpdate } from '../../../checkers/any-run/no-updates.ts';
import { vacuity } from '../../../checkers/any-run/vacuity.ts';
import { together } from '../../../checkers/compose.ts';
import { type Strictness, withStrictVerdict } from '../../../src/core/spec/blind-spots.ts';
import type { Outcome } from '../../../src/core/spec/outcome.ts';
import { SeedsOfTest } from '../../../src/report/seeds-of-test.ts';
import { check, historyWith, type StoryOp } from '../story.ts';

type Step = Omit<StoryOp, 'process' | 'from'>;

const historyOf = (steps: readonly Step[]) =>
  historyWith(...steps.map((step, i) => ({ ...step, process: i, from: 20 * i })));

const read = (result: unknown): Step => ({ f: 'read', result });
const rejected: Step = { f: 'write', argument: 1, outcome: 'fail' };
const timedOut: Step = { f: 'write', argument: 1, outcome: 'info' };
const transfer: Step = { f: 'transfer', argument: { from: 0, to: 1, amount: 1 }, outcome: 'info' };
const txn = (f: string, value: unknown): Step => ({
  f: 'txn',
  argument: [[f, 'x', value]],
  result: [[f, 'x', value]],
});

test.each<[string, Step[], boolean | undefined]>([
  ['rejected writes', [rejected, read(null)], false],
  ['rejected writes beside deletions', [rejected, { f: 'delete' }, read(null)], false],
  [
    'rejected enqueues',
    [
      { ...rejected, f: 'enqueue' },
      { f: 'drain', result: [] },
    ],
    false,
  ],
  ['aborted appends', [{ ...txn('append', 1), outcome: 'fail' }, txn('r', null)], false],
  ['a timeout without an effect', [timedOut, read(null)], false],
  ['balances that never change', [read([5, 5]), transfer, read([5, 5])], false],
  ['a timeout whose value is read', [timedOut, read(1)], true],
  [
    'an append that is read after its timeout',
    [{ ...txn('append', 1), outcome: 'info' }, txn('r', [1])],
    true,
  ],
  ['balances that change after a timeout', [read([5, 5]), transfer, read([4, 6])], true],
  ['one acknowledged write', [rejected, { f: 'write', argument: 2 }], true],
  ['only reads', [read(null)], undefined],
])('effective updates: %s', (_, steps, expected) => {
  expect(hasEffectiveUpdate(historyOf(steps))).toBe(expected);
});

function outcomeOf(steps: readonly Step[], spec: Strictness = {}): Outcome {
  const verdicts = withStrictVerdict([check(vacuity(), historyOf(steps))], spec);
  return { spec, verdicts, valid: together(verdicts.map(({ valid }) => valid)) } as Outcome;
}

test.each<[Strictness, Outcome['valid']]>([
  [{}, 'unknown'],
  [{ fewSuccesses: true }, true],
  [{ script: { faults: [], operations: [] } }, true],
  [{ accept: { 'no-updates': 'read-only' } }, true],
  [{ accept: { 'never-succeeded:write': 'read-only' } }, true],
])('a run without updates and with the settings %j is %s', (spec, valid) => {
  expect(outcomeOf([rejected, read(null)], spec).valid).toBe(valid);
});

test.each<[Step, Outcome['valid']]>([
  [{ f: 'write', argument: 1 }, true],
  [rejected, 'unknown'],
])('another seed closes the gap if it has an update: %j', (update, valid) => {
  const seeds = new SeedsOfTest('store', 2);
  expect(seeds.add(1, outcomeOf([update, read(1)])).valid).toBe(true);
  expect(seeds.add(2, outcomeOf([rejected, read(null)])).valid).toBe(valid);
});
