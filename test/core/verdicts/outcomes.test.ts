// @module-tag slow
// @module-tag gate
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { jsonAt, keepWarm } from '../../suite/warm-commands.ts';
import { momusTest, projectOf } from './run-tests.ts';

keepWarm();

const CHECKED = 'await adds(); await read(); await check(counter());';
const project = (body: string, options = '{}') =>
  projectOf(`test('it', ${options}, async () => { ${body} });`);

test.each([
  ['nothing-checked', 'await up(); await adds(); await read();'],
  ['no-fault', `await up(); await faults({ for: 10, kill: ['s'] }); ${CHECKED}`],
  ['possible-violation', `await up(); await Promise.allSettled([(async () => assert.fail())()]); ${CHECKED}`],
])('%s gives exit code 2, unless the test accepts that group', async (group, body) => {
  expect(await momusTest(project(body), '--seed', '1')).toMatchObject({
    code: 2,
    out: expect.stringContaining(`${group.replace('-', ' ')}:`),
  });
  const accepting = project(body, `{ accept: { '${group}': 'intended' } }`);
  expect(await momusTest(accepting, '--seed', '1')).toMatchObject({ code: 0 });
});

test('an incomplete search takes one line, and fails only strict mode', async () => {
  const folder = project(`await up(); sometimes('a', false); sometimes('b', false); ${CHECKED}`);
  const { code, out } = await momusTest(folder, '--seed', '1');
  expect([code, out]).toEqual([0, expect.stringMatching(/incomplete search: .*--json has 1 more/s)]);
  expect(await momusTest(folder, '--seed', '1', '--strict')).toMatchObject({ code: 2 });
});

test('one run makes up for another that checked nothing, but not for a possible violation', async () => {
  const rarely = (body: string) =>
    project(`await up(); if (Math.random() < 0.5) { ${body} return; } ${CHECKED}`);
  expect(await momusTest(rarely('await adds();'), '--seed', '1', '--runs', '10')).toMatchObject({ code: 0 });
  const swallowed = `await Promise.allSettled([(async () => assert.fail())()]); ${CHECKED}`;
  expect(await momusTest(rarely(swallowed), '--seed', '1', '--runs', '10')).toMatchObject({ code: 2 });
});

test.each([
  ['asserts, and leaves a timer running', 'setInterval(() => {}, 500); assert.equal(1, 1);', 0],
  ['returns before its only assertion', 'setTimeout(() => assert.equal(1, 2), 60_000);', 2],
  ['returns false', 'return 1 === 2;', 1],
  [
    'loses an update after its last check',
    `await up('lossy'); await adds(2); await read(); await check(counter()); await adds(); await read();`,
    1,
  ],
  ['keeps working after its last check', `await up(); ${CHECKED} await adds(); await read();`, 0],
])('a test that %s', async (_, body, code) => {
  expect(await momusTest(project(body), '--seed', '1')).toMatchObject({ code });
});

test('a test that is unknown in every run cannot become a known finding', async () => {
  const folder = project(`host('s'); ${CHECKED}`);
  const known = join(folder, 'known.yaml');
  expect(await momusTest(folder, '--seed', '1', '--update-known', known)).toMatchObject({ code: 2 });
  expect(existsSync(known) ? readFileSync(known, 'utf8') : '').not.toContain('id:');
});

test('regress runs the spec files in subdirectories, and no other YAML files', async () => {
  const spec = 'system: raft\ntimeLimit: 2s\nseed: 1\n';
  const folder = projectOf('', {
    'saved/a.yaml': spec,
    'saved/raft/b.yaml': spec,
    'saved/raft/compose.yaml': 'services: {}\n',
  });
  const cases = await jsonAt(folder, 'regress', 'saved', '--threads', '1');
  expect(cases.map(({ file }) => file)).toEqual(['saved/a.yaml', 'saved/raft/b.yaml']);
});
