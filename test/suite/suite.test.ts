import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT, sourceFiles } from '../source-files.ts';
import { parseDurations } from './durations.ts';
import { describeSelection, withinBudget } from './gate.ts';
import { mirroringTests } from './mirrors.ts';
import { Relevance } from './relevance.ts';
import { judgeSkips, REQUIREMENTS, type Requirement } from './requirements.ts';
import { longestFirst } from './sequencer.ts';
import { isInMode, TAGS, type TestFile, testFiles } from './tags.ts';

const FILES = testFiles();

/** The requirements on a machine that lacks only these. */
function machineWithout(...missing: string[]): Requirement[] {
  return REQUIREMENTS.map((one) => ({ ...one, isMet: () => !missing.includes(one.needs) }));
}

const SKIPPED = [
  { name: 'server', tags: ['serial'] },
  { name: 'disk', tags: ['serial', 'needs-fuse'] },
  { name: 'network', tags: ['needs-tun'] },
  { name: 'both', tags: ['needs-tun', 'needs-fuse'] },
];

test.each([
  [[], ['server', 'disk', 'network', 'both']],
  [['micromamba'], ['server', 'disk', 'network', 'both']],
  [['/dev/fuse'], ['server', 'network']],
  [['/dev/net/tun', '/dev/fuse'], ['server']],
])('where CI can install, a machine without %j fails the skipped tests %j', (missing, expected) => {
  const { lacking, failed } = judgeSkips(SKIPPED, machineWithout(...missing), true);
  expect(lacking).toEqual(missing);
  expect(failed.map(({ name }) => name)).toEqual(expected);
});

test('where CI cannot install, no skip fails', () => {
  expect(judgeSkips(SKIPPED, machineWithout('micromamba'), false)).toEqual({
    lacking: ['micromamba'],
    failed: [],
  });
});

// Otherwise only a machine that lacks the feature would notice a missing tag.
test.each([
  ['needs-fuse', /\bwhyNoFuseDisks\(/],
  ['needs-tun', /\bwhyNoLinuxWorld\(|\bhasLinuxWorld\b|\bTUN\.isMet/],
  ['needs-userns', /\bSANDBOX\.isMet/],
  ['needs-x64', /process\.arch === 'x64'(?! \?)|\bCAN_DEBUG\b/],
  ['needs-git', /\bCHECKOUT\.isMet/],
])('each file that probes for the feature uses the tag %s', (tag, probe) => {
  const lacksTag = ({ path }: TestFile) => {
    const text = readFileSync(join(ROOT, path), 'utf8');
    return probe.test(text) && !text.includes(tag) && !(tag === 'needs-tun' && text.includes('inWorld('));
  };
  expect(pathsOf(FILES.filter(lacksTag))).toEqual([]);
});

test('tags are read from the first lines of a file, and from the options of its tests', () => {
  const tagsOf = (path: string) => [...FILES.find((file) => file.path === path)!.tags];
  expect(tagsOf('test/e2e/searches.test.ts')).toEqual(['slow', 'e2e', 'randomized', 'nightly']);
  expect(tagsOf('test/docs/pages.test.ts')).toEqual(['slow', 'nightly']);
  expect(tagsOf('test/tidy.test.ts')).toEqual([]);
});

test('every tag is defined', () => {
  expect(FILES.flatMap(({ tags }) => [...tags]).filter((tag) => !(tag in TAGS))).toEqual([]);
});

test('CI loads each file exactly once: in the quick or in the slow mode', () => {
  expect(FILES.filter((file) => isInMode('quick', file) === isInMode('slow', file))).toEqual([]);
});

test('no quick test depends on an installed program', () => {
  const sources = new Map(sourceFiles('test').map((source) => [source.path, source]));
  const probes = ({ path }: TestFile) =>
    sources.get(path)!.imports.some(({ target }) => target === 'test/suite/requirements.ts');
  const quick = FILES.filter((file) => isInMode('quick', file));
  expect(pathsOf(quick.filter(probes)), 'tag the file slow').toEqual(['test/suite/suite.test.ts']);
});

test('only whole files are tagged slow, because npm test ignores that tag on a test', () => {
  const tagged = FILES.filter(({ path }) =>
    /\btags: \[[^\]]*'slow'/.test(readFileSync(join(ROOT, path), 'utf8')),
  );
  expect(pathsOf(tagged)).toEqual([]);
});

test('the end-to-end tests are slow, and in test/e2e', () => {
  const tagged = FILES.filter(({ tags }) => tags.has('e2e') && tags.has('slow'));
  expect(tagged).toEqual(FILES.filter(({ path }) => path.startsWith('test/e2e/')));
});

test('exactly the files that take their number of cases from test/effort.ts are tagged randomized', () => {
  const sources = new Map(sourceFiles('test').map((source) => [source.path, source]));
  const imported = (path: string) => sources.get(path)?.imports.map(({ target }) => target) ?? [];
  const scales = (path: string) => [path, ...imported(path)].flatMap(imported).includes('test/effort.ts');
  const wrong = FILES.filter(({ path, tags }) => scales(path) !== tags.has('randomized'));
  expect(wrong.map(({ path }) => path)).toEqual([]);
});

test('every fast-check property takes its number of cases from test/effort.ts', () => {
  const count = (code: string, call: RegExp) => code.match(call)?.length ?? 0;
  const fixed = sourceFiles('test').filter(
    ({ code }) => count(code, /\bfc\.(assert|sample|check)\(/g) > count(code, /\bfuzz\(/g),
  );
  expect(fixed.map(({ path }) => path)).toEqual([]);
});

test('npm test runs the golden fingerprints, and the gate adds the portable stored runs', () => {
  const pathsIn = (mode: string) => FILES.filter((file) => isInMode(mode, file)).map(({ path }) => path);
  expect(pathsIn('quick')).toContain('test/search/campaign/golden.test.ts');
  expect(pathsIn('gate')).toEqual(
    expect.arrayContaining([
      ...pathsIn('quick'),
      'test/releases/replay.test.ts',
      'test/releases/stores.test.ts',
    ]),
  );
});

test.each([
  // A subdirectory without sources of its own belongs to its parent.
  ['src/worlds/traced/calls/poll.ts', ['worlds/traced/a', 'worlds/traced/behaviours/a']],
  ['src/worlds/traced/sites/deleted.ts', ['worlds/traced/sites/a']],
  ['src/systems/algorithms/raft/leader/a.ts', ['systems/raft/a']],
  ['src/systems/algorithms/cap/a.ts', ['systems/cap']],
  ['checkers/kafka/a.ts', ['checkers/kafka/a']],
  ['test/worlds/traced/a.test.ts', ['worlds/traced/a']],
  ['test/worlds/traced/behaviours/files.c', ['worlds/traced/behaviours/a']],
  ['package.json', []],
])('a change of %s selects the tests that mirror it', (changed, expected) => {
  const pathOf = (name: string) => `test/${name}.test.ts`;
  const tests = [
    ...['worlds/traced/a', 'worlds/traced/behaviours/a', 'worlds/traced/sites/a'],
    ...['systems/raft/a', 'systems/cap', 'systems/rga', 'checkers/a', 'checkers/kafka/a', 'smoke'],
  ];
  expect(mirroringTests([changed], tests.map(pathOf))).toEqual(expected.map(pathOf));
});

const relevance = new Relevance(FILES.filter((file) => !isInMode('gate', file)));
const pathsOf = (files: readonly TestFile[]) => files.map(({ path }) => path);

test.each([
  ['src/worlds/hosts/virtual-time/interleaving/trial-run.ts', 'test/search/interleave/interleave.test.ts'],
  ['src/worlds/servers/comparing-clients.ts', 'test/workloads/compare/own-server.test.ts'],
  ['src/worlds/traced/descriptors/epoll.ts', 'test/worlds/traced/behaviours/behaviours.test.ts'],
  ['src/search/regress/other-runs.ts', 'test/cli/regress.test.ts'],
  ['test/debug/gdb/kv-project.ts', 'test/debug/gdb/gdb.test.ts'],
])('a change of %s ranks %s among the first', (changed, expected) => {
  expect(pathsOf(relevance.rank([changed])).slice(0, 8)).toContain(expected);
});

test('a changed test ranks first, and a file that no test depends on selects nothing', () => {
  const changed = ['src/cli/commands/save.ts', 'test/systems/cap.test.ts'];
  expect(relevance.rank(changed)[0]!.path).toBe('test/systems/cap.test.ts');
  expect(relevance.rank(['CHANGELOG.md', 'src/worlds/sim/README.md'])).toEqual([]);
});

/** A test file that is named after its duration. */
const lasting = (seconds: number, ...tags: string[]): TestFile => ({
  path: `${seconds}`,
  tags: new Set(tags),
});
const durationOf = ({ path }: TestFile) => Number(path);

test('the gate fills its budget in order of relevance, and names the files that it left out', () => {
  const selection = withinBudget(
    [lasting(200), lasting(150), lasting(60, 'serial'), lasting(30)],
    300,
    durationOf,
  );
  expect(pathsOf(selection.added)).toEqual(['200', '30']);
  expect(describeSelection(selection)).toMatch(/2 left out.*\n +npx vitest run 150 60$/);
  expect(pathsOf(withinBudget([lasting(400), lasting(1)], 300, durationOf).added)).toEqual(['400']);
});

test('long files run first, and short files stay with their project', () => {
  const files = [lasting(1), lasting(2, 'traced'), lasting(3), lasting(50), lasting(90, 'traced')];
  expect(pathsOf(longestFirst(files, durationOf))).toEqual(['90', '50', '3', '1', '2']);
});

test('durations are read from the output of CI', () => {
  const output = '--- seconds per test file\n  120.5 test/a.test.ts\n\n(1800 s in all)\n';
  expect([...parseDurations(output)]).toEqual([['test/a.test.ts', 120.5]]);
});
