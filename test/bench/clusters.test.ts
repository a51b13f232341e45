import { expect, test } from 'vitest';
import { applyEdit } from '../../bench/clusters/edit.ts';
import { judge } from '../../bench/clusters/judge.ts';
import { BUGS, PAIRS, selectPairs } from '../../bench/clusters/nights/bugs.ts';
import { tableOf } from '../../bench/clusters/nights/table.ts';
import { sourcesOf } from '../../bench/clusters/prepare.ts';
import { bugsIn, untriagedIn } from '../../bench/clusters/real/results.ts';
import { selectRows, trialsOf } from '../../bench/clusters/sets.ts';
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

const DISAGREEMENT = 'disagreement: n1 and n7 disagree on "log entry" 13';
const GAP = 'forbidden-line: n2 logged a forbidden line ("log gap") at 1.917 s';
const BEHIND = 'never-caught-up: n1 never caught up: caughtUp still returned false.';
const PURGED = 'never-caught-up: caughtUp still failed with "Error: the leader has purged its whole log".';

test.each([
  ['openraft-0.9.24', 7, [DISAGREEMENT], 'network/cut', ['#1802']],
  ['openraft-0.9.24', 5, [DISAGREEMENT], 'network/cut', []],
  ['openraft-0.9.24', 7, [DISAGREEMENT, GAP], 'network/cut', ['a deposed leader']],
  ['openraft-0.9.24', 3, [PURGED], 'process/kill', ['81e304b5']],
  ['openraft-0.9.24', 3, [BEHIND], 'process/kill', []],
  ['openraft-0.9.24', 3, ['stale: x'], 'disk/lose-unsynced', []],
  ['openraft-0.9.10', 3, ['stale: x'], 'disk/lose-unsynced', ['30cdf5fb']],
  ['openraft-0.9.10', 3, ['stale: x'], 'network/cut', []],
  ['openraft-0.9.10', 7, ['stale: x', 'lost: x'], 'process/kill', ['#1802']],
  ['openraft-0.9.26', 7, [DISAGREEMENT, PURGED, 'stale: x'], 'process/kill', []],
  ['hashicorp-raft-1.7.3', 3, [BEHIND], 'disk/eio', ['#612']],
  ['hashicorp-raft-1.7.3', 3, [BEHIND, 'livelock: x'], 'disk/eio', ['#697']],
])('on %s with %i nodes, %j after %s counts as %j', (system, nodes, texts, fault, expected) => {
  const anomalies = texts.map((text) => ({ text, faults: [fault] }));
  const failures = [{ run: 'r', seconds: 1, workload: 'set', nodes, anomalies }];
  const bugs = bugsIn({ row: selectRows([`real-${system}`])[0]!, failures });
  expect([...bugs.keys()].map(({ name }) => name)).toEqual(
    expected.map((start) => expect.stringContaining(start)),
  );
});

test.each(['0.9.10', '0.9.24', '0.9.26'])(
  'openraft %s is pinned, and gets three trials of 600 s',
  (version) => {
    const row = selectRows([`real-openraft-${version}`])[0]!;
    expect(sourcesOf(row.subject, []).get('Cargo.toml')).toContain(`openraft = { version = "=${version}"`);
    expect([row.budget, trialsOf(row)]).toEqual([600, 3]);
  },
);

test('the two bugs of each pair of nights can be planted together', () => {
  for (const { first, seconds, subject } of PAIRS)
    for (const second of seconds) {
      const { edits } = BUGS[first];
      expect(sourcesOf(subject, [...edits, ...BUGS[second].edits])).not.toEqual(sourcesOf(subject, edits));
    }
  expect(selectPairs(['buffered+no-sync'])).toMatchObject([{ first: 'buffered', seconds: ['no-sync'] }]);
  expect(() => selectPairs(['buffered+buffered'])).toThrow('unknown pair');
});

test('nights count only once their bug has struck', () => {
  const night = (failures: number, newFindings: number) => ({ runs: 9, failures, newFindings });
  const rare = {
    bug: 'rare',
    entries: 3,
    nights: [night(0, 0), night(1, 2), night(1, 1), night(1, 0), night(0, 0)],
    secondNights: [
      { ...night(2, 1), bug: 'a', struck: 'needed' as const },
      { ...night(1, 0), bug: 'b' },
    ],
  };
  const unseen = { bug: 'unseen', entries: 0, nights: [night(0, 0), night(0, 0)], secondNights: [] };
  expect(
    tableOf([{ checkout: '/momus', jobs: [rare, unseen], tutorial: [5] }])
      .split('\n')
      .slice(2),
  ).toEqual([
    '| entries per planted bug | 3.00 (3 for 1) |',
    '| later nights that are green | 67 % (2 of 3) |',
    '| later nights that are green despite a failing run | 50 % (1 of 2) |',
    '| nights that are red after a second bug that struck | 100 % (1 of 1) |',
    '| nights that are red although it did not strike | 0 % (0 of 1) |',
    "| findings of the tutorial's campaign | 5 |",
  ]);
});
