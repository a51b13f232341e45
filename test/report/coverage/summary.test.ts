import { Chalk } from 'chalk';
import { expect, test } from 'vitest';
import type { CoverageReport, UnmeasuredProgram } from '../../../src/core/code-coverage/report.ts';
import { summaryOf } from '../../../src/report/coverage/summary.ts';
import { formatSummary } from '../../../src/report/coverage/summary-text.ts';
import { changed, programOf, reportOf } from './reports.ts';

const regionsIn = (report: CoverageReport) =>
  summaryOf(report)
    .regions.map(({ name, lines, functions }) => `${name} ${lines}/${functions}`)
    .join(', ');

const textOf = (report: CoverageReport) =>
  formatSummary(summaryOf(report), { paint: new Chalk({ level: 0 }), width: 200 });

test.each([
  ['a callee counts for its only caller', '+main:1>a a:2>b b:5', 'a 7/2'],
  ['both sides of a diamond count', '+main:1>a a:1>b,c b:1>d c:1>d d:1', 'a 4/4'],
  ['a shared callee counts for nobody', '+main:1>a,b a:2>c b:1>c c:9>d d:9', 'a 2/1, b 1/1'],
  ['a callee of a function that ran is a region', '+main:1>a,b a:2>b b:5', 'b 5/1, a 2/1'],
  ['a function without callers is a region, in any order', 'c:1 b:1>c a:1>b', 'a 3/3'],
  ['a cycle without callers is one region', 'c:1 a:1>b b:1>a,c', 'a 3/3'],
  ['recursion hides no region', 'a:1>a', 'a 1/1'],
  ['a region ends at a function that ran', 'a:1>b +b:1>c c:2', 'c 2/1, a 1/1'],
  ['noise comes last', 'kv.T.String:9 kv::T::fmt:8 a:1', 'a 1/1, kv.T.String 9/1, kv::T::fmt 8/1'],
  ['libraries come after the server, and add nothing to it', 'lib/x:9 a:1>lib/y lib/y:9', 'a 1/1, lib/x 9/1'],
  ["a library does not hide the server's callback", 'lib/x:9>a a:1', 'a 1/1, lib/x 9/1'],
])('regions: %s', (_, program, regions) => {
  expect(regionsIn(reportOf(program))).toBe(regions);
});

test.each([
  ['+main:2 closure:1', '', 2],
  ['main:2>closure closure:1', 'main 2/2', 0],
])('a line that a closure shares counts once: %s', (text, regions, linesRun) => {
  const report = reportOf(changed(programOf(text), { closure: { line: 2, lines: [2], missed: [2] } }));
  expect(regionsIn(report)).toBe(regions);
  expect(summaryOf(report).totals).toMatchObject([{ lines: 2, linesRun }]);
});

test('a chain of 50,000 functions takes linear time and no stack', () => {
  const [first] = programOf('f:1').functions;
  const functions = Array.from({ length: 50_000 }, (_, i) => {
    const lines = [i + 1];
    return { ...first!, name: `f${i}`, line: i + 1, lines, missed: lines, calls: [i - 1] };
  });
  expect(regionsIn(reportOf({ name: 'kv', unit: 'lines', functions }))).toBe('f49999 50000/50000');
});

test('the summary has the shares, and the four largest regions', () => {
  const report = reportOf(
    '+main:985 a:5 b:4 c:3 d:2 e:1 +lib/x:1 lib/y:2',
    programOf('+main:1 old:9', { isPrevious: true }),
  );
  expect(textOf({ ...report, earlierCampaigns: 2 }).split('\n')).toEqual([
    'code coverage, with 2 earlier campaigns: 98% of 1,000 lines in kv, 33% of 3 lines in libraries, 10% of 10 lines in the previous release',
    '  largest regions that never ran:',
    '    5 lines  a  wal/wal.go:986',
    '    4 lines  b  wal/wal.go:991',
    '    3 lines  c  wal/wal.go:995',
    '    2 lines  d  wal/wal.go:998',
  ]);
});

const stripped = (name: string): UnmeasuredProgram => ({ name, reason: 'no symbols' });
const NONE = reportOf();
const ALL = reportOf('+main:1');

test.each<[string, CoverageReport, RegExp]>([
  [
    'a file in two programs',
    reportOf('+a:1 b:1', programOf('a:1 +b:1', { name: 'ctl' })),
    /100% of 2 lines in kv$/,
  ],
  [
    'only symbols',
    reportOf(programOf('+a:0 b:0>c c:0', { unit: 'functions' })),
    /33% of 3 functions in kv\n.*\n +2 functions {2}b {2}kv$/,
  ],
  ['no native server', NONE, /^no code coverage: no server in Go, C, C\+\+ or Rust ran/],
  [
    'an interpreter',
    { ...NONE, unmeasured: [stripped('sleep'), { name: 'Java', reason: 'interpreter' }] },
    /^no code coverage: Momus measures compiled programs, not Java$/,
  ],
  ['a stripped server', { ...NONE, unmeasured: [stripped('kv')] }, /^no code coverage: no symbols in kv \(/],
  [
    'a self-test',
    { ...NONE, unmeasured: [{ name: 'kv', reason: 'reads its code' }] },
    /^no code coverage: kv did not start/,
  ],
  ['stripped tools', { ...ALL, unmeasured: [stripped('mkdir')] }, /in kv$/],
  [
    'a second server',
    { ...ALL, unmeasured: [stripped('postgres')] },
    /\n {2}not measured: no symbols in postgres /,
  ],
  ['a mistyped entry', { ...ALL, unmatched: ['wall'] }, /\n {2}.* matches no code with "wall"$/],
  ['only a mistyped entry', { ...NONE, unmatched: ['wall'] }, /^no code coverage: .* with "wall"$/],
  [
    'control characters',
    reportOf(programOf('\u001b[31ma:1', { name: 'k\nv' })),
    /in k\\nv\n.*\n.* \\u001b\[31ma /,
  ],
])('the summary of %s', (_, report, expected) => {
  expect(textOf(report)).toMatch(expected);
});
