import { expect, test } from 'vitest';
import { missingMilestones, neededMilestones } from '../../../src/search/regress/milestones.ts';

test('an unrelated host cannot replace either of two replicas', () => {
  const needed = neededMilestones(
    [['a: accept', 'a: ok key 7'], ['b: accept', 'web: accept'], ['b: accept']],
    false,
  )!;
  expect(needed).toEqual([['a: accept'], ['b: accept']]);
  expect(
    [['web: accept'], ['b: accept', 'web: accept']].map((run) => missingMilestones(run, needed)),
  ).toEqual([['a: accept'], []]);
});

test('a bug that also shows without a restart needs none', () => {
  expect(neededMilestones([['a: accept'], []], false)).toBeUndefined();
});

test('one of several equivalent nodes is needed only if many failures name it', () => {
  const run = ['n*: response', 'n1: response'];
  expect(neededMilestones([run, run], true)).toEqual([['n*: response']]);
  expect(neededMilestones(Array(5).fill(run), true)).toEqual([run]);
});
