// @module-tag slow
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { keepProjects, project } from '../worlds/node/project.ts';
import { writeProject } from './function-test-project.ts';
import { momus } from './momus.ts';

keepProjects();

const temporary = temporaryFolder();

let file: string;
let store: string;

beforeAll(() => {
  const folder = temporary('counter');
  file = writeProject(folder);
  store = temporary('store');
});

/** Writes a test file into a new project, because a change in a used project replaces the worker process. */
const testFile = (source: string) => join(project({ 'a.test.mjs': source }), 'a.test.mjs');

const run = (command: string, ...args: readonly string[]) => momus(command, ...args, '--store', store);

test('each test of a file runs with its own seeds, and gets a result line and an explanation of its failure', async () => {
  const { code, out } = await run('test', file, '--threads', '1');
  expect(code).toBe(1);
  expect(out).toMatch(/✗ no count is lost +2 of 2 seeds failed/);
  expect(out).toMatch(/✓ it answers +1 seed/);
  expect(out).toMatch(/the count went back at counter\.test\.mjs:\d+:\d+/);
  expect(out).toMatch(/api printed last:\n +\d\.\d{3} s {2}listening/);
  expect(out).toMatch(/replay counter\.test-no_count_is_lost-1 /);
});

test('the output of a test and its programs is shown for a single seed, even if it passes', async () => {
  const many = await run('test', file, '-t', 'it answers', '--runs', '3');
  expect(many.err.match(/^ +\d\.\d{3} +api +listening$/gm)).toHaveLength(1);
  const lines = "for (let i = 1; i <= 25; i++) console.log('line', i);";
  const chatty = testFile(`import { test } from 'momus/test';\ntest.each(2)('talks', () => { ${lines} });\n`);
  const some = await run('test', chatty);
  expect(some.err).toMatch(/ test +line 10\n +and 15 more lines: momus test \S+ -t talks --seed 1$/);
  const all = await run('test', chatty, '--seed', '1');
  expect(all.err).toMatch(/ test +line 25\n/);
});

/** Stores a failing run, and returns its ID. */
async function failedRun(): Promise<string> {
  expect((await run('test', file, '-t', 'lost', '--seed', '1')).code).toBe(1);
  return 'counter.test-no_count_is_lost-1';
}

test('a failed run can be replayed, shown, saved and used as a regression', async () => {
  const id = await failedRun();
  const replayed = await run('replay', id, '--log');
  expect(replayed.code).toBe(1);
  expect(replayed.out).toContain('✓ the same run');
  expect(replayed.out).toMatch(/api +console\.log: listening/);
  expect(replayed.out).toContain('GET / HTTP/1.1');
  const folder = join(store, 'saved');
  expect((await run('save', id, folder, '--runs', '2')).code).toBe(0);
  const junit = join(store, 'junit.xml');
  const regressed = await run('regress', folder, '--known', '--junit', junit);
  expect(regressed.out).toContain('1 passed');
  expect(readFileSync(junit, 'utf8')).toContain('tests="1" failures="0"');
});

test('shrinking leaves only the faults, the hosts, the time and the parameters that the failure needs', async () => {
  const small = join(store, 'small.yaml');
  const { code, out } = await run('shrink', await failedRun(), '--to', small);
  expect(code).toBe(1);
  expect(out).toMatch(/faults +1 +10 +10 /);
  const [, counts] = /^parameters +1 +(\d+)/m.exec(out) ?? [];
  expect(Number(counts)).toBeLessThan(10);
  expect(out).toMatch(/^ +\d+\.\d{3} +api +is killed/m);
  const spec = readFileSync(small, 'utf8');
  expect(spec.match(/kind: /g)).toHaveLength(1);
  expect(spec).toContain(`counts: ${counts}\n`);
  expect((await run('replay', small)).out).toContain('the count went back');
});

test('--param sets the declared parameters of a test', async () => {
  const { out } = await run('test', file, '-t', 'lost', '--param', 'counts=3', '--seed', '5');
  expect(out).toMatch(/^ +3 operations/m);
  const misspelt = await run('test', file, '--param', 'count=3');
  expect(misspelt.err).toContain('unknown parameter "count" (did you mean "counts"?)');
  expect(misspelt.code).toBe(64);
});

test('flags for settings that a function test sets in its code are rejected, and so is an unknown test', async () => {
  const rated = await run(...['test', file, '--rate', '5', '--beyond-model', '--timing', 'synchronous']);
  for (const setting of ['rate', 'beyondModel', 'model'])
    expect(rated.err).toContain(`${setting}: a function test sets this in its code`);
  const misspelt = await run('test', file, '-t', 'it anwers');
  expect(misspelt.err).toContain('no test has "it anwers" in its name (did you mean "it answers"?)');
  const dry = await run('test', file, '--dry-run');
  expect(dry.err).toContain('--dry-run: applies only to --world running');
  expect([rated.code, misspelt.code, dry.code]).toEqual([64, 64, 64]);
});

/** A file whose tests, named by their numbers, check next to nothing. */
function readOnce(marks: readonly string[]): string {
  const tests = marks.map((mark, i) => `test${mark}('${i}', read);`);
  return `
import { counter } from 'momus/checkers';
import { test } from 'momus/test';
async function read({ record, check }) {
  await record('read', null, () => 0);
  await check(counter());
}
${tests.join('\n')}`;
}

test('skip, only and todo select the tests, and skipped tests are listed', async () => {
  const marked = testFile(readOnce(['', '.only.each(2)', '.only', '.skip', '.todo']));
  const { code, out, err } = await run('test', marked, '--threads', '1');
  expect(out).toMatch(/^\? 1 +2 of 2 seeds.*\n\? 2 +1 of 1 seed /m);
  expect(out).toContain(
    '\nnothing checked:\n! 2 runs, for example seed 1: no add succeeded, so the pass proves little',
  );
  expect([code, err.trim()]).toEqual([2, 'skipped: "0", "3", "4"']);
  const none = await run('test', testFile(readOnce(['.skip', '.todo'])));
  expect([none.code, none.err]).toEqual([64, expect.stringContaining('all of its tests are skipped')]);
});

test('explain and list name the tests of a file', async () => {
  const explained = await momus('explain', file);
  expect(explained.out).toMatch(/^ +no count is lost +2 seeds, counts=10$/m);
  const listed = await momus('list', file, '--json');
  expect(JSON.parse(listed.out).map(({ name }: { name: string }) => name)).toEqual([
    'no count is lost',
    'it answers',
  ]);
});
