// @module-tag randomized
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { sqlTransactions } from '../../../checkers/sql/sql.ts';
import type { Step } from '../../../checkers/sql/steps.ts';
import type { ConsistencyModel } from '../../../checkers/transactions/models.ts';
import { type RandomStream, randomOf } from '../../../src/core/world/random.ts';
import { seeds } from '../../effort.ts';
import { check, historyWith } from '../story.ts';
import { execute, type State } from './store.ts';

interface Transaction {
  readonly steps: Step[];
  readonly from: number;
  readonly to: number;
  readonly outcome: 'ok' | 'info';
}

function verdictOf(model: ConsistencyModel, transactions: readonly Transaction[]) {
  const story = transactions.map(({ steps, ...rest }, process) => ({
    process,
    f: 'txn',
    argument: steps,
    ...rest,
  }));
  return check(sqlTransactions({ model }), historyWith(...story));
}

const concurrent = (...all: Step[][]): Transaction[] =>
  all.map((steps, i) => ({ steps, from: i, to: 100 + i, outcome: 'ok' }));
const INSERT: Step = ['insert', 0, [0, 0]];
const none = (group: number): Step => ['select', [0, 1, group], []];

test('two transactions that find a group empty and move a row into it are G2', () => {
  const story = concurrent([INSERT], [none(1), ['update', 0, 1, true]], [none(1), ['update', 1, 1, true]]);
  expect(verdictOf('serializable', story).anomalies.map(({ kind }) => kind)).toEqual(['G2']);
  expect(verdictOf('snapshot-isolation', story).valid).toBe(true);
  expect(verdictOf('repeatable-read', story).valid).toBe(true);
});

test('a row that is missing after its insert and before its delete is a phantom, with both cases explained', () => {
  const story = concurrent(
    [
      ['insert', 0, [0]],
      ['append', 1, 1],
    ],
    [['r', 1, [1]], none(0), ['r', 2, []]],
    [
      ['delete', 0, null, true],
      ['append', 2, 1],
    ],
  );
  const { anomalies } = verdictOf('serializable', story);
  expect(anomalies).toMatchObject([{ kind: 'phantom', ops: [3, 4, 5] }]);
  expect(anomalies[0]!.message).toMatch(
    /did not return row 0.* missed the insert of row 0\. .*T3.* saw the delete of row 0\. .*T5/,
  );
  expect(verdictOf('read-committed', story).valid).toBe(true);
});

/** Transactions on four members, each of which may change, so that a select has no row that reveals its snapshot. */
function drawSteps(random: RandomStream): Step[][] {
  const groups = [0, 1, 2, 3].map(() => random.int(2));
  const all: Step[][] = Array.from({ length: 6 }, () => []);
  const add = (step: Step, i: number) => all[i]!.splice(random.int(all[i]!.length + 1), 0, step);
  for (const first of [0, 2]) add(['insert', first, groups.slice(first, first + 2)], random.int(3));
  for (const [key, group] of groups.entries())
    if (random.chance(0.8))
      add(random.chance(0.5) ? ['delete', key, null] : ['update', key, 1 - group], random.between(1, 5));
  for (let i = 0; i < 5; i++) {
    const low = random.int(4);
    add(['select', [low, random.between(low, 3), random.int(2)], null], random.between(1, 5));
  }
  return all;
}

/** Each transaction reads a snapshot that may be stale, and writes to the newest state. */
function drawHistory(random: RandomStream, indeterminate: number, isStrict: boolean): Transaction[] {
  const states: State[] = [new Map()];
  return drawSteps(random).map((steps, i) => {
    const { results } = execute(random.pick(states.slice(-3)), steps);
    const isIndeterminate = random.chance(indeterminate);
    if (!isIndeterminate || random.chance(0.5))
      states.push(
        execute(
          states.at(-1)!,
          results.filter((step) => step[3] !== false),
        ).after,
      );
    // Under every model, the checker rejects a read of a write that began after the reader had ended. The search does not, so avoid that case.
    const times = isStrict
      ? { from: 100 + 11 * i - 10 * random.int(4), to: 107 + 10 * (i + random.int(2)) }
      : { from: i, to: 100 + i };
    return isIndeterminate
      ? { steps, ...times, outcome: 'info' }
      : { steps: results, ...times, outcome: 'ok' };
  });
}

/** Tries every order. An indeterminate transaction may be left out, and has no results to match. */
function hasSerialOrder(left: readonly Transaction[], isStrict: boolean, state: State = new Map()): boolean {
  if (left.every(({ outcome }) => outcome === 'info')) return true;
  return left.some(({ steps, from, outcome }, i) => {
    if (isStrict && left.some((other) => other.outcome === 'ok' && other.to <= from)) return false;
    const { results, after } = execute(state, steps);
    return (
      (outcome === 'info' || isDeepStrictEqual(results, steps)) &&
      hasSerialOrder(left.toSpliced(i, 1), isStrict, after)
    );
  });
}

test.each<[ConsistencyModel, number, number]>([
  ['serializable', 0, 0],
  ['strict-serializable', 0, 0],
  ['serializable', 0.2, 0.15],
  ['strict-serializable', 0.2, 0.15],
])(
  '%s with a share of %d indeterminate transactions agrees with a search of all serial orders',
  (model, indeterminate, mayMiss) => {
    const seen = { valid: 0, found: 0, missed: 0 };
    for (const seed of seeds(200)) {
      const transactions = drawHistory(randomOf(seed), indeterminate, model === 'strict-serializable');
      const { valid } = verdictOf(model, transactions);
      const isValid = hasSerialOrder(transactions, model === 'strict-serializable');
      if (isValid) expect(valid, JSON.stringify(transactions)).toBe(true);
      seen[isValid ? 'valid' : valid === false ? 'found' : 'missed']++;
    }
    expect(Math.min(seen.valid, seen.found)).toBeGreaterThan(5);
    expect(seen.missed).toBeLessThanOrEqual(mayMiss * seen.found);
  },
);

test('reads of stale snapshots satisfy the weaker models', () => {
  for (const seed of seeds(100))
    for (const model of ['snapshot-isolation', 'read-atomic', 'read-committed'] as const) {
      const transactions = drawHistory(randomOf(seed), (seed % 2) / 5, false);
      expect(verdictOf(model, transactions).valid, `${model} ${JSON.stringify(transactions)}`).toBe(true);
    }
});
