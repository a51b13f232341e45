import { describe, expect, test } from 'vitest';
import type { Checker } from '../../../checkers/checker.ts';
import { pnCounter } from '../../../checkers/counters/pn-counter.ts';
import { keptStateOf } from '../../../checkers/history/log-consistency.ts';
import { convergence } from '../../../checkers/replicated/convergence.ts';
import { strongEventual } from '../../../checkers/replicated/strong-eventual.ts';
import { GROUPS } from '../../../histories/group-events.ts';
import { keptElements } from '../../../workloads/guarantees/kept-elements.ts';
import { check, historyWith, type StoryOp } from '../story.ts';

function healing(stores = ['store1', 'store2']): StoryOp[] {
  const groups = [
    { name: 'monitor', nodes: ['monitor1'], hasClients: false, storesData: false },
    { name: 'store', nodes: stores, hasClients: false, storesData: true },
    { name: 'router', nodes: ['router1', 'router2'], hasClients: true, storesData: false },
  ];
  return [
    { process: 'nemesis', f: GROUPS, argument: groups, result: groups, from: 100 },
    { process: 'nemesis', f: 'heal', from: 120 },
  ];
}

const kill = (node: string, from = 80): StoryOp => ({
  process: 'nemesis',
  f: 'process/kill',
  argument: { node, forever: true },
  from,
});
const read = (result: unknown, from = 200): StoryOp => ({
  process: 2,
  f: 'read',
  node: 'router2',
  result,
  from,
});
const add: StoryOp = { process: 1, f: 'add', node: 'router1', argument: 1, result: 1, from: 20 };

describe.each<[string, Checker, unknown, string]>([
  ['convergence', convergence(), [], 'lost'],
  ['strong-eventual', strongEventual(), { updates: [], state: 0 }, 'lost'],
  ['pn-counter', pnCounter(), 0, 'wrong-sum'],
])('%s', (_, checker, empty, kind) => {
  const verdictAfter = (loss: StoryOp) =>
    check(
      checker,
      historyWith(add, loss, ...healing(), read(empty), { ...read(empty, 220), node: 'router1' }),
    );

  test.each(['router1', 'monitor1'])(
    'the loss of %s, which stores nothing, excuses no lost update',
    (node) => {
      expect(verdictAfter(kill(node)).anomalies[0]).toMatchObject({ kind });
    },
  );

  test('the loss of a replica excuses only earlier updates, and is a blind spot', () => {
    const { valid, vacuous } = verdictAfter(kill('store1'));
    expect(valid).toBe(true);
    expect(vacuous.join()).toContain('1 acknowledged update may have been stored only on store1');
    expect(verdictAfter(kill('store1', 0)).anomalies[0]).toMatchObject({ kind });
  });
});

test('an element that was read must outlast its router', () => {
  const [checker] = keptElements(['causal', 'eventual']);
  const verdictAfter = (node: string) =>
    check(
      checker!,
      historyWith({ ...add, outcome: 'info' }, read([1], 50), kill(node), ...healing(), read([])),
    );
  expect(verdictAfter('router1').anomalies).toMatchObject([{ kind: 'lost' }]);
  expect(verdictAfter('store1').valid).toBe(true);
});

test('two writes through one router are ordered only if they must reach the same replica', () => {
  const writes = [1, 2].map(
    (argument): StoryOp => ({ process: 2, f: 'write', node: 'router2', argument, from: 20 * argument }),
  );
  const verdictWith = (...stores: string[]) =>
    check(convergence(), historyWith(...writes, ...healing(stores), read(1)));
  expect(verdictWith('store1').anomalies).toMatchObject([{ kind: 'lost-update' }]);
  expect(verdictWith('store1', 'store2').valid).toBe(true);
  expect(verdictWith('store1', 'store2').vacuous.join()).toContain('an earlier write may win');
});

test('the list of groups does not excuse a loss of state', () => {
  const history = historyWith(add, ...healing());
  expect(keptStateOf(history)('router1', 0, history.length)).toBe(true);
});
