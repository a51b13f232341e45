import { expect, test } from 'vitest';
import { suitedModel, suitedTo, vocabularyOf } from '../../checkers/suited.ts';
import { historyOf } from '../../histories/builder.ts';
import { check, historyWith, type StoryOp } from './story.ts';

/** An operation of a function with what it was asked for and answered with. */
const op = (f: string, argument: unknown = null, result: unknown = argument): StoryOp => ({
  process: 0,
  f,
  argument,
  result,
});

const txn = (...micros: readonly unknown[][]) => op('txn', micros);

test.each<[string, readonly StoryOp[], string[]]>([
  ['registers', [op('read'), op('write', 1), op('cas', [1, 2])], ['linearizable']],
  ['registers that hold lists', [op('write', [1, 2]), op('read', null, [1, 2])], ['linearizable']],
  ['a table', [op('write', 1), op('read', null, [1])], ['causal-reverse']],
  ['a set', [op('add', 1), op('read', null, [1])], ['set-full']],
  ['a set that nobody could read', [op('add', 1), op('read')], ['set-full']],
  ['a counter', [op('add', 1), op('read', null, 1)], ['counter']],
  ['a counter by steps', [op('inc', 1), op('read', null, 1)], ['counter']],
  ['a counter that says that it counted', [op('inc', null, true), op('read', null, 1)], ['counter']],
  ['a register that grows', [op('inc', null, 1), op('read', null, 1)], ['growing-sessions']],
  ['numbers with times', [op('add', null, [1, 99]), op('read', null, [[1, 99]])], ['monotonic']],
  ['a set of pairs', [op('add', [0, 7]), op('read', null, [[0, 7]])], ['set-full']],
  ['groups of elements', [op('add', [0, 7, 9]), op('read', null, [7, 9, 0])], ['groups']],
  [
    'groups of which there were none at first',
    [op('read', null, []), op('add', [7, 9]), op('read', null, [9, 7])],
    ['groups'],
  ],
  ['groups', [op('write', [['w', 0, 1]]), op('read', [['r', 0, 1]])], ['long-fork']],
  ['a queue', [op('enqueue', 1), op('dequeue', null, 1)], ['linearizable', 'total-queue']],
  ['a queue that is drained', [op('enqueue', 1), op('drain', null, [1])], ['total-queue']],
  ['a stack', [op('push', 1), op('pop', null, 1)], ['linearizable']],
  ['a lock', [op('acquire'), op('release')], ['lock']],
  ['a lock that guards', [op('acquire', null, 1), op('write', { token: 1 })], ['lock-fencing', 'lock']],
  ['accounts', [op('transfer', { from: 0, to: 1, amount: 1 }), op('read', null, { 0: 1 })], ['bank']],
  ['accounts that were only read', [op('read', null, { 0: 10, 1: 10 })], ['bank']],
  ['a register that holds objects', [op('write', { a: 1 }), op('read', null, { a: 1 })], ['linearizable']],
  ['ids', [op('generate', null, 7)], ['unique-ids']],
  ['decisions', [op('propose', 1)], ['consensus']],
  ['a set that forgets', [op('add', 1), op('remove', 1), op('contains', 1, true)], ['linearizable']],
  ['keys and values', [op('put', 'a'), op('append', 'b'), op('get', null, 'ab')], ['linearizable']],
  ['lists', [txn(['append', 'x', 1], ['r', 'x', null])], ['list-append']],
  ['registers in transactions', [txn(['w', 'x', 1]), txn(['r', 'x', 1])], ['rw-register']],
  ['registers under one roof', [txn(['write', 'x', 1]), txn(['read', 'x', 1])], ['linearizable']],
  ['logs in transactions', [txn(['send', 'k', [0, 1]]), txn(['poll', { k: [[0, 1]] }])], ['kafka']],
  ['logs', [op('assign', ['k']), op('send', [['send', 'k', [0, 1]]])], ['kafka']],
])('%s', (_, story, names) => {
  expect(suitedTo(historyWith(...story))?.checkers.map(({ name }) => name)).toEqual(names);
});

test('faults say nothing of what clients do, and an unknown function nothing of who could judge it', () => {
  const cut: StoryOp = { process: 'nemesis', f: 'network/cut' };
  expect(suitedTo(historyWith(cut, op('read'), op('write', 1)))?.what).toBe('registers');
  expect(suitedTo(historyWith(op('read'), op('fly')))).toBeUndefined();
  expect(suitedTo(historyOf([]))).toBeUndefined();
  expect(suitedTo(historyWith(op('insert', 1), op('insert', 2), op('read', null, [1, 2])))).toBeUndefined();
});

test('the model of linearizability follows from the functions', () => {
  const model = (...story: readonly StoryOp[]) => suitedModel(vocabularyOf(historyWith(...story)));
  expect(model(op('acquire'), op('release'))).toBe('mutex');
  expect(model(op('add', 1), op('read', null, [1]))).toBe('set');
  expect(model(op('add', 1), op('read', null, 1))).toBe('counter');
  expect(model(txn(['w', 'x', 1]))).toBe('multi-register');
  expect(model(txn(['append', 'x', 1]))).toBeUndefined();
});

/** The verdict of the first checker that a history calls for, with what it says where that is unknown. */
function judged(...story: readonly StoryOp[]) {
  const history = historyWith(...story);
  const { valid, reason, anomalies } = check(suitedTo(history)!.checkers[0]!, history);
  return { valid, reason, kinds: anomalies.map(({ kind }) => kind) };
}

const by = (process: number, f: string, argument: unknown, key?: string): StoryOp => ({
  ...{ process, f, argument },
  ...(key === undefined ? {} : { key }),
});

test('values of a lock that may name it, or else its holder, leave open what only one of the two forbids', () => {
  const [a, b] = [by(0, 'acquire', 'a'), by(1, 'acquire', 'b')];
  const { valid, reason } = judged(a, b, by(0, 'release', 'a'), by(1, 'release', 'b'));
  expect(valid).toBe('unknown');
  expect(reason).toContain('as a lock it is invalid (mutual-exclusion), which --checker lock asks for');
  expect(reason).toContain('as several locks with names it is valid, which --tuples yes asks for');
  expect(judged(a, by(0, 'release', 'a'), b, by(1, 'release', 'b')).valid).toBe(true);
  expect(judged(a, b, by(1, 'release', 'a')).kinds).toContain('mutual-exclusion');
});

test('who holds two locks gets none of them again', () => {
  const two = [by(0, 'acquire', null, 'a'), by(0, 'acquire', null, 'b')];
  const back = [by(0, 'release', null, 'b'), by(0, 'release', null, 'a')];
  expect(suitedTo(historyWith(...two, ...back))?.what).toBe('a lock');
  const again = [...two, ...back, two[0]!, two[0]!];
  expect(judged(...again)).toMatchObject({
    valid: 'unknown',
    reason: expect.stringContaining('may get again'),
  });
});

test('lists of numbers that were only read are balances, or rows', () => {
  const read = (...balances: readonly number[]) => op('read', null, balances);
  expect(judged(read(10, 10), read(10, 10)).valid).toBe(true);
  const { valid, reason } = judged(read(10, 10), read(10, 9));
  expect(valid).toBe('unknown');
  expect(reason).toContain(
    'as balances of accounts it is invalid (wrong-total), which --checker bank asks for',
  );
  expect(reason).toContain('--checker dirty-reads asks for');
});
