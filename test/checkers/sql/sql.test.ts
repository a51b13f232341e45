// @module-tag randomized
import { describe, expect, test } from 'vitest';
import { sqlTransactions } from '../../../checkers/sql/sql.ts';
import type { Row, Step } from '../../../checkers/sql/steps.ts';
import type { ConsistencyModel } from '../../../checkers/transactions/models.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import { EFFORT } from '../../effort.ts';
import { check, historyWith, type StoryOp } from '../story.ts';
import { execute, isSerializable, type State, serialHistory, transactionsOf } from './store.ts';

const append = (key: number, element: number): Step => ['append', key, element];
const read = (key: number, ...elements: number[]): Step => ['r', key, elements];
const latest = (key: number, ...elements: number[]): Step => ['r', key, elements, 'latest'];
const scan = (low: number, high: number, ...rows: Row[]): Step => ['scan', [low, high], rows];

function txn(process: number, steps: readonly Step[], more: Partial<StoryOp> = {}): StoryOp {
  return { process, f: 'txn', argument: steps, ...more };
}

function kinds(model: ConsistencyModel, ...operations: StoryOp[]): string[] {
  const { valid, anomalies } = check(sqlTransactions({ model }), historyWith(...operations));
  if (valid === true) return [];
  expect(valid).toBe(false);
  expect(anomalies).not.toEqual([]);
  return anomalies.map(({ kind }) => kind);
}

describe('predicate reads', () => {
  test('two inserts that each missed the other are G2, which only serializability forbids', () => {
    const story = [
      txn(0, [scan(1, 2), append(1, 1)]),
      txn(1, [scan(1, 2), append(2, 1)]),
      txn(2, [latest(1, 1), latest(2, 1)]),
    ];
    expect(kinds('serializable', ...story)).toContain('G2');
    expect(kinds('snapshot-isolation', ...story)).toEqual([]);
    expect(kinds('repeatable-read', ...story)).toEqual([]);
  });

  test('an insert outside the range is no conflict', () => {
    const story = [
      txn(0, [scan(3, 4), append(1, 1)]),
      txn(1, [scan(1, 2), append(2, 1)]),
      txn(2, [latest(1, 1), latest(2, 1)]),
    ];
    expect(kinds('serializable', ...story)).toEqual([]);
  });

  test('a row that appears between two scans is PMP', () => {
    const story = [txn(0, [append(1, 1)]), txn(1, [scan(0, 5), scan(1, 2, [1, [1]])])];
    expect(kinds('snapshot-isolation', ...story)).toContain('PMP');
    expect(kinds('repeatable-read', ...story)).toEqual([]);
    expect(kinds('read-committed', ...story)).toEqual([]);
  });

  test('write skew on rows that the scans returned keeps its name', () => {
    const both = scan(1, 2, [1, [1]], [2, [1]]);
    const story = [
      txn(0, [append(1, 1), append(2, 1)]),
      txn(1, [both, append(1, 2)]),
      txn(2, [both, append(2, 2)]),
      txn(3, [latest(1, 1, 2), latest(2, 1, 2)]),
    ];
    expect(kinds('serializable', ...story)).toContain('G2-item');
    expect(kinds('repeatable-read', ...story)).toContain('G2-item');
  });

  test('a scan must return each row once, and only rows in its range', () => {
    const written = txn(0, [append(1, 1)]);
    const twice = txn(1, [scan(1, 2, [1, [1]], [1, [1]])]);
    expect(kinds('read-committed', written, twice)).toEqual(['duplicated']);
    expect(kinds('read-committed', written, txn(1, [scan(2, 3, [1, [1]])]))).toEqual(['unexpected']);
  });
});

test('an append that was rolled back to a savepoint must stay invisible', () => {
  const written = txn(0, [append(1, 1), ['append-rollback', 1, 2]]);
  expect(kinds('serializable', written, txn(1, [latest(1, 1)]))).toEqual([]);
  expect(kinds('serializable', written, txn(1, [read(1, 1, 2)]))).toEqual(['G1a']);
});

test('a final scan that lacks a row is a lost commit, even where phantoms are permitted', () => {
  const written = txn(0, [append(1, 1)]);
  for (const model of ['read-committed', 'repeatable-read'] as const) {
    expect(kinds(model, written, txn(1, [latest(1, 1), scan(0, 5)]))).toEqual(['lost-append']);
    expect(kinds(model, written, txn(1, [latest(1, 1), scan(0, 5, [1, [1]]), scan(2, 5)]))).toEqual([]);
  }
});

test('only a read of the latest state proves that a commit is lost', () => {
  const written = [append(1, 1)];
  expect(kinds('serializable', txn(0, written), txn(1, [latest(1)]))).toEqual(['lost-append']);
  expect(kinds('serializable', txn(0, written), txn(1, [read(1)]))).toEqual([]);
  expect(kinds('serializable', txn(0, written, { outcome: 'info' }), txn(1, [latest(1)]))).toEqual([]);
  expect(kinds('serializable', txn(0, written, { to: 12 }), txn(1, [latest(1)]))).toEqual([]);
});

test('an unknown micro-operation is rejected', () => {
  const history = historyWith({ process: 0, f: 'txn', argument: [['w', 1, 1]] });
  expect(() => check(sqlTransactions(), history)).toThrow('the value must be micro-operations');
});

test('a serial run of the workload is strictly serializable', () => {
  expect(check(sqlTransactions(), serialHistory(1, 300))).toMatchObject({ valid: true, vacuous: [] });
});

test('the checker agrees with a search of all serial orders', () => {
  const seen = { valid: 0, invalid: 0, phantoms: 0 };
  for (let seed = 0; seed < 500 * EFFORT; seed++) {
    const random = randomOf(seed).fork('snapshots');
    const shape = { keys: 3, 'max-length': 3, 'max-writes': 3, scans: 0.7, rollbacks: 0.15, predicates: 0 };
    const states: State[] = [new Map()];
    // Each transaction reads a snapshot that may be stale, and appends to the newest state.
    const transactions = transactionsOf(seed, 5, shape).map((steps) => {
      const { results } = execute(random.pick(states.slice(-3)), steps);
      states.push(execute(states.at(-1)!, steps).after);
      return results;
    });
    transactions.push(execute(states.at(-1)!, [scan(0, 100)]).results);
    const history = historyWith(...transactions.map((steps, process) => txn(process, steps)));
    const { valid, anomalies } = check(sqlTransactions({ model: 'serializable' }), history);
    expect(valid, JSON.stringify(transactions)).toBe(isSerializable(transactions));
    seen[valid === true ? 'valid' : 'invalid']++;
    if (anomalies.some(({ message }) => message.includes('in a scan'))) seen.phantoms++;
  }
  for (const [outcome, count] of Object.entries(seen)) expect(count, outcome).toBeGreaterThan(5);
});
