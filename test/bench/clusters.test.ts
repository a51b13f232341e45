import { expect, test } from 'vitest';
import { applyEdit } from '../../bench/clusters/edit.ts';
import { judge } from '../../bench/clusters/judge.ts';
import { sourcesOf } from '../../bench/clusters/prepare.ts';
import { bugsIn, untriagedIn } from '../../bench/clusters/real/results.ts';
import { selectRows } from '../../bench/clusters/sets.ts';
import { NONLINEARIZABLE } from '../../bench/clusters/subjects.ts';

const GO = 'func (s *S) a() {\nLOOP:\n\tx = 1\n}\n\nfunc b() {\n\tx = 1\n}\n';
const PYTHON = 'class S:\n    def a(self):\n\n        x = 1\n\n    def b(self):\n        x = 1\n';
const EDIT = { file: 'f', find: 'x = 1', replace: '$& + 1' };

test.each([
  ['Go', GO],
  ['Python', PYTHON],
])('an edit changes only the named %s function', (_, source) => {
  expect(applyEdit(source, { ...EDIT, within: 'a' })).toBe(source.replace('1', '1 + 1'));
  expect(applyEdit(source, { ...EDIT, within: 'b' })).toBe(source.replace(/1(?=\D*$)/, '1 + 1'));
});

test('an edit that is ambiguous or does not apply is an error', () => {
  expect(() => applyEdit(GO, EDIT)).toThrow('in the file, found 2');
  expect(() => applyEdit(GO, { ...EDIT, within: 'a', find: /y/ })).toThrow('in a, found 0');
  expect(() => applyEdit(GO, { ...EDIT, within: 'c' })).toThrow('expected 1 function c');
});

test.each([
  ['lost', 10, true, undefined],
  ['livelock', 10, true, 'not a symptom of the mutation'],
  ['lost', 61, true, 'over the budget'],
  ['lost', 10, false, 'the control fails too'],
  ['lost', 10, 'unknown', 'the control has no verdict'],
])('%s after %i s with the control %s is rejected as: %s', (kind, seconds, control, rejected) => {
  const failure = {
    run: 'r',
    seconds,
    workload: 'set',
    nodes: 3,
    anomalies: [{ text: `${kind}: x`, faults: [] }],
  };
  expect(judge(failure, NONLINEARIZABLE, 60, () => control)).toEqual({ run: 'r', seconds, kind, rejected });
});

test.each(selectRows(['operations']))('the edits of $name apply', ({ subject, mutant }) => {
  expect(sourcesOf(subject, mutant!.edits)).not.toEqual(sourcesOf(subject, []));
});

test('rows are selected by set or by name', () => {
  expect(selectRows(['gossip', 'no-barrier'])).toHaveLength(7);
  expect(() => selectRows(['rafts'])).toThrow('unknown set or mutant "rafts"');
});

test('a real bug counts once, at its first failure within the budget, and other failures need triage', () => {
  const failure = (run: string, seconds: number, text: string, faults: string[] = []) => ({
    run,
    seconds,
    workload: 'set',
    nodes: 3,
    anomalies: [{ text, faults }],
  });
  const diverged = 'disagreement: n1 and n2 disagree on "log entry" 5';
  const failures = [
    failure('first', 10, diverged, ['disk/eio']),
    failure('again', 20, diverged, ['disk/enospc']),
    failure('new', 30, 'crashed: an unknown assertion'),
    failure('late', 301, diverged, ['network/cut']),
  ];
  const result = { row: selectRows(['real-libraft'])[0]!, failures };
  expect([...bugsIn(result)].map(([{ name }, seconds]) => [name, seconds])).toEqual([
    ['logs diverge after a disk error', 10],
  ]);
  expect(untriagedIn(result).map(({ run }) => run)).toEqual(['new']);
});
