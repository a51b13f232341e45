// @module-tag randomized
import { expect, test } from 'vitest';
import { vacuity } from '../../../checkers/any-run/vacuity.ts';
import { sqlTransactions } from '../../../checkers/sql/sql.ts';
import type { Step } from '../../../checkers/sql/steps.ts';
import type { ConsistencyModel } from '../../../checkers/transactions/models.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import { EFFORT } from '../../effort.ts';
import { check, historyWith, type StoryOp } from '../story.ts';
import { execute, isSerializable, type State, transactionsOf } from './store.ts';

/** Even members begin in group 0, and odd members in group 1. */
const INSERT: Step = ['insert', 0, [0, 1, 0, 1, 0, 1]];
const select = (group: number, ...keys: number[]): Step => ['select', [0, 5, group], keys];
const latest = (group: number, ...keys: number[]): Step => ['select', [0, 5, group], keys, 'latest'];
const update = (key: number): Step => ['update', key, (key + 1) % 2, true];
const remove = (key: number): Step => ['delete', key, null, true];

/** The anomalies of transactions that follow the insert. */
function kinds(model: ConsistencyModel, ...transactions: (Step[] | Partial<StoryOp>)[]): string[] {
  const operations = [[INSERT], ...transactions].map((one, process) => ({
    process,
    f: 'txn',
    ...(Array.isArray(one) ? { argument: one } : one),
  }));
  const { valid, anomalies } = check(sqlTransactions({ model }), historyWith(...operations));
  if (valid === true) return [];
  expect(valid).toBe(false);
  expect(anomalies).not.toEqual([]);
  return anomalies.map(({ kind }) => kind);
}

test('two updates that each move a row into the predicate of the other are G2', () => {
  const story = [
    [select(0, 0, 2, 4), update(3)],
    [select(0, 0, 2, 4), update(5)],
  ];
  expect(kinds('serializable', ...story)).toContain('G2');
  expect(kinds('snapshot-isolation', ...story)).toEqual([]);
  expect(kinds('repeatable-read', ...story)).toEqual([]);
});

test('two deletes of rows that both selects returned are write skew on items', () => {
  const story = [
    [select(0, 0, 2, 4), remove(2)],
    [select(0, 0, 2, 4), remove(4)],
  ];
  expect(kinds('repeatable-read', ...story)).toContain('G2-item');
  expect(kinds('snapshot-isolation', ...story)).toEqual([]);
});

test('write skew on items does not hide a phantom between other transactions', () => {
  const later: Step = ['insert', 6, [0, 1, 0, 0]];
  const all: Step = ['select', [6, 9, 0], [6, 8, 9]];
  const phantom = [update(3), update(5)].map((change) => [select(0, 0, 2, 4), change]);
  expect(kinds('serializable', ...phantom, [later], [all, remove(8)], [all, remove(9)])).toEqual([
    'G2-item',
    'G2',
  ]);
});

test('a change to a row that matches neither before nor after is no conflict', () => {
  expect(kinds('serializable', [select(0, 0, 2, 4), remove(3)], [select(0, 0, 2, 4), remove(5)])).toEqual([]);
});

test.each<[string, Step, Step]>([
  ['is deleted', remove(2), select(0, 0, 4)],
  ['moves out', update(2), select(0, 0, 4)],
  ['moves in', update(3), select(0, 0, 2, 3, 4)],
])('a row that %s between two selects is PMP', (_, change, after) => {
  const story = [[change], [select(0, 0, 2, 4), after]];
  expect(kinds('snapshot-isolation', ...story)).toContain('PMP');
  expect(kinds('read-committed', ...story)).toEqual([]);
});

test('a select must see all deletes of a transaction or none', () => {
  expect(kinds('snapshot-isolation', [remove(2), remove(4)], [select(0, 0, 4)])).not.toEqual([]);
  expect(kinds('serializable', [remove(2), remove(4)], [select(0, 0)], [select(0)])).toEqual([]);
});

test('only a delete that may have happened explains a missing row', () => {
  const missing = [select(0, 0, 4)];
  expect(kinds('serializable', { argument: [remove(2)], outcome: 'info' }, missing)).toEqual([]);
  expect(kinds('serializable', { argument: [remove(2)], outcome: 'fail' }, missing)).not.toEqual([]);
  expect(kinds('serializable', missing, [remove(2)])).not.toEqual([]);
});

test('an indeterminate transaction may have committed without finding its row', () => {
  const unsure = { argument: [['append', 1, 1], remove(2)], outcome: 'info' } as const;
  expect(kinds('serializable', unsure, [['r', 1, [1]], select(0, 0, 2, 4)])).toEqual([]);
});

test('a failed update must stay invisible', () => {
  const failed = { argument: [update(3)], outcome: 'fail' } as const;
  expect(kinds('read-committed', failed, [select(0, 0, 2, 3, 4)])).toContain('G1a');
});

test('a select must return each row once, and only rows that can match', () => {
  expect(kinds('read-committed', [select(0, 0, 0, 2, 4)])).toEqual(['duplicated']);
  expect(kinds('read-committed', [select(0, 0, 1, 2, 4)])).toEqual(['unexpected']);
});

test('a select of the latest state must reflect every commit', () => {
  const changes = [remove(2), update(3)];
  expect(kinds('read-committed', changes, [latest(0, 0, 3, 4), latest(1, 1, 5)])).toEqual([]);
  for (const keys of [
    [0, 2, 3, 4],
    [0, 4],
    [3, 4],
  ])
    expect(kinds('read-committed', changes, [latest(0, ...keys)])).toEqual(['lost-commit']);
});

test('members are a blind spot only if no select follows the last repair', () => {
  const spots = (...after: Step[]) => {
    const before = { process: 0, f: 'txn', argument: [INSERT, remove(2), ['append', 1, 1]] };
    const history = historyWith(before, { process: 'nemesis', f: 'heal' }, { ...before, argument: after });
    return check(vacuity(), history).vacuous.filter((spot) => spot.includes('acknowledged write'));
  };
  expect(spots(['r', 1, [1]], latest(0, 0, 4))).toEqual([]);
  expect(spots(['r', 1, [1]])).toEqual([expect.stringMatching(/^1 of 2 keys .*"members"/)]);
});

test('a second change to a member is rejected', () => {
  expect(() => kinds('serializable', [update(2)], [remove(2)])).toThrow('at most once');
});

test('the checker agrees with a search of all serial orders', () => {
  const seen = { valid: 0, invalid: 0, phantoms: 0 };
  for (let seed = 0; seed < 500 * EFFORT; seed++) {
    const random = randomOf(seed).fork('snapshots');
    const states: State[] = [new Map()];
    // The second insert is of rows that so few transactions rarely reach.
    const drawn = transactionsOf(seed, 7, { keys: 2, 'max-length': 3, predicates: 1 }).toSpliced(1, 1);
    // Each transaction reads a snapshot that may be stale, and its writes go to the newest state.
    const transactions = drawn.map((steps) => {
      const { results } = execute(random.pick(states.slice(-3)), steps);
      const effective = results.filter((step) => step[3] !== false);
      states.push(execute(states.at(-1)!, effective).after);
      return results;
    });
    transactions.push(execute(states.at(-1)!, [['scan', [0, 100], null]]).results);
    const history = historyWith(
      ...transactions.map((argument, process) => ({ process, f: 'txn', argument })),
    );
    const { valid, anomalies } = check(sqlTransactions({ model: 'serializable' }), history);
    expect(valid, JSON.stringify(transactions)).toBe(isSerializable(transactions));
    seen[valid === true ? 'valid' : 'invalid']++;
    if (anomalies.some(({ kind, keys }) => kind === 'G2' && keys?.some((key) => typeof key === 'string')))
      seen.phantoms++;
  }
  for (const [outcome, count] of Object.entries(seen)) expect(count, outcome).toBeGreaterThan(5);
});
