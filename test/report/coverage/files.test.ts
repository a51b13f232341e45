import { mkdirSync, writeFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { beforeAll, expect, test } from 'vitest';
import { coveragePage } from '../../../src/cli/pages/coverage.ts';
import { fileLinks } from '../../../src/cli/pages/links.ts';
import type { CoverageReport } from '../../../src/core/code-coverage/report.ts';
import { lcovOf } from '../../../src/report/coverage/lcov.ts';
import { sourcesOf } from '../../../src/report/coverage/source-files.ts';
import { currentFilesOf } from '../../../src/report/coverage/summary.ts';
import { writeCoverage } from '../../../src/store/coverage-file.ts';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { changed, programOf, reportOf } from './reports.ts';

const temporary = temporaryFolder();
const MARKUP = '</script><img/src=x>';

const PROGRAM = changed(programOf('+save:4>cut cut:1 lib/x:1 absent:1'), {
  save: { missed: [2, 3], run: 'kv-7' },
  absent: { file: 'example.com/kv/gone.go' },
});

beforeAll(() => {
  mkdirSync(temporary('kv/wal'), { recursive: true });
  writeFileSync(temporary('kv/go.mod'), 'module example.com/kv\n');
  writeFileSync(temporary('kv/wal/wal.go'), `1\n2\n3\n4\n\t${MARKUP}\n`);
  writeCoverage(temporary('store/coverage'), reportOf(PROGRAM));
});

const sourcesIn = (report: CoverageReport) => sourcesOf(report, temporary('kv'));
const tracefile = (report: CoverageReport) =>
  lcovOf(currentFilesOf(report), sourcesIn(report)).replaceAll('\n', ' ');

test("lcov.info has the server's files that are on this machine, with paths from the project's root", () => {
  expect(tracefile(reportOf(PROGRAM))).toBe(
    'TN: SF:wal/wal.go FN:1,save FN:5,cut FNDA:1,save FNDA:0,cut FNF:2 FNH:1 DA:1,1 DA:2,0 DA:3,0 DA:4,1 DA:5,0 LF:5 LH:2 end_of_record ',
  );
});

test.each([
  ['distinct names without commas', programOf('f<a,b>:1 f<a,b>:1'), /FN:1,f<a;b> FN:2,f<a;b>#2 /],
  [
    "the compiler's paths if no source is here",
    changed(programOf('f:1'), { f: { file: '/b/f.c' } }),
    /SF:\/b\/f\.c /,
  ],
  [
    'no file whose source is too short',
    changed(programOf('f:9 g:1'), { g: { file: 'example.com/kv/wal/./wal.go', lines: [1] } }),
    /^(?!.*FN:1,f).*,g /,
  ],
  [
    'no lambda of C++',
    changed(programOf('+f:3 lambda:1'), {
      f: { file: 'f.cc' },
      lambda: { name: 'f::{lambda}', file: 'f.cc', line: 2, lines: [2] },
    }),
    / FN:1,f FNDA/,
  ],
  ['nothing without lines', programOf('f:0', { unit: 'functions' }), /^$/],
])('lcov.info has %s', (_, program, expected) => {
  expect(tracefile(reportOf(program))).toMatch(expected);
});

test('the page has the sources and the runs, and names are text', () => {
  const report = reportOf(changed({ ...PROGRAM, name: MARKUP }, { cut: { name: MARKUP } }));
  const page = coveragePage(
    { store: '.momus', links: fileLinks('kv', 2) },
    report,
    sourcesIn(report),
    'momus replay RUN',
  );
  expect(page).not.toContain('<img');
  expect(page).toContain(`href="#${encodeURIComponent(`wal/wal.go:5:${MARKUP}`)}">&lt;/script&gt;`);
  const [file] = JSON.parse(String(gunzipSync(Buffer.from(/data-files="(.*?)"/.exec(page)![1]!, 'base64'))));
  expect(file).toMatchObject({
    path: 'wal/wal.go',
    hit: [1, 4],
    missed: [2, 3, 5],
    functions: [{ name: 'save', covered: 2, size: 4, run: 'kv-7' }, { hasRun: false }],
    source: ['1', '2', '3', '4', `\t${MARKUP}`],
  });
});

test.each([
  [[], /33% of 6 lines in kv.*\n.*\n {2}1 line +cut +example\.com\/kv\/wal\/wal\.go:5\n/],
  [['save'], /\nsave {2}\S+:1\n {2}2 of 4 lines ran; missed 2-3; reached by kv-7$/],
  [['wal.go'], /\nsave .*\n.*\ncut .*\n {2}never ran; missed 5; called by save \(ran\)$/],
  [['cut', '--json'], /"matches":1,"functions":\[\{"name":"cut",/],
  [['--json'], /"regions":\[\{"name":"cut","file":"example.com\/kv\/wal\/wal.go","line":5,/],
  [['nothing'], /no measured function, package or file matches "nothing"$/],
  [['--campaign', 'kv'], /no code coverage of "kv" is stored/],
])('momus list coverage %j', async (args, expected) => {
  const { out, err } = await momus('list', 'coverage', ...args, '--store', temporary('store'));
  expect(out + err).toMatch(expected);
});
