// @module-tag slow
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { fingerprint } from '../../../histories/fingerprint.ts';
import type { TestTask } from '../../../src/core/function-test/run/task.ts';
import { runInWorker } from '../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { locateBinary } from '../../../src/worlds/local/programs/required.ts';
import { POSTGRES } from '../../../src/worlds/servers/postgres.ts';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { keepProjects } from '../node/project.ts';
import { failureOf } from './failure-of.ts';
import { projectWith } from './project-with.ts';
import { WALLET } from './wallet.ts';

keepProjects();

const unsupported = await whyNoVirtualTime();
const hasPostgres = locateBinary(POSTGRES) !== null;

/** Runs a test of these files, which may import Momus, `pg` and a native addon. */
function performer(files: Readonly<Record<string, string>>) {
  const folder = projectWith(['pg', 'koffi'], files);
  return (name: string, traced: TestTask['traced'] = 'as needed') =>
    runInWorker({ file: join(folder, 'it.test.mjs'), test: name, seed: 1, traced });
}

test('a simulated service loses updates in the real PostgreSQL, none with locks, and what the run names repeats it', async ({
  skip,
}) => {
  skip(unsupported !== undefined || !hasPostgres, `needs a PostgreSQL in virtual time: ${unsupported}`);
  const perform = performer(WALLET);
  const first = await perform('deposits ');
  expect(first.thrown?.name).toBe('AssertionError');
  expect(first.traced).toEqual(['postgres']);
  expect(first.servers).toEqual({ db: expect.stringMatching(/^PostgreSQL \d+\.\d+$/) });
  const again = await perform('deposits ', first.traced);
  expect(fingerprint(again.history)).toBe(fingerprint(first.history));
  expect(failureOf(await perform('deposits FOR UPDATE'))).toBeUndefined();
});

const ADDONS = `
import assert from 'node:assert/strict';
import { test } from 'momus/test';

for (const name of ['needs', 'tries', 'asks', 'loads'])
  test(name, async ({ host, record }) => {
    await record('first', null, () => 1);
    await host('api').start(name + '.mjs');
    const answer = await record('ask', null, async () => (await fetch('http://api/')).text());
    assert.match(answer, /^(with|without)$/);
  });`;

const server = (answer: string) => `createServer((_, response) => response.end(${answer})).listen(80);`;

const PROGRAMS = {
  'it.test.mjs': ADDONS,
  'needs.mjs': `
import { createServer } from 'node:http';
import koffi from 'koffi';
${server("koffi.load('libc.so.6') ? 'with' : ''")}`,
  'tries.mjs': `
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
let found = 'with';
try { createRequire(import.meta.url)('koffi'); } catch { found = 'without'; }
${server('found')}`,
  'loads.mjs': `
import { createServer } from 'node:http';
const load = () => import('koffi').then(() => 'with', () => 'failed');
${server('await load()').replace('(_, response)', 'async (_, response)')}`,
  'asks.mjs': `
import { execFileSync } from 'node:child_process';
import { createServer } from 'node:http';
${server("execFileSync('echo', ['-n', 'with'])")}`,
};

test('a program is traced if it needs what the simulator refuses, and nothing is left of the attempt without', async ({
  skip,
}) => {
  skip(unsupported !== undefined, `the virtual world: ${unsupported}`);
  const perform = performer(PROGRAMS);
  const answers = async (name: string) => {
    const { history, traced } = await perform(name);
    expect(failureOf({ history })).toBeUndefined();
    const events = Array.from({ length: history.length }, (_, i) => [history.fName(i), history.value(i)]);
    return { events, traced };
  };
  const events = (answer: string) => [
    ['first', null],
    ['first', 1],
    ['ask', null],
    ['ask', answer],
  ];
  expect(await answers('needs')).toEqual({ traced: ['needs.mjs'], events: events('with') });
  expect(await answers('asks')).toEqual({ traced: ['asks.mjs'], events: events('with') });
  expect(await answers('loads')).toEqual({ traced: ['loads.mjs'], events: events('with') });
  expect(await answers('tries')).toEqual({ traced: [], events: events('without') });
});

test('of the programs that one command starts, each run and its replay trace the same', async ({ skip }) => {
  skip(unsupported !== undefined, `the virtual world: ${unsupported}`);
  const perform = performer({
    'it.test.mjs': `
import { test } from 'momus/test';

test('it', async ({ host, record }) => {
  await host('simulated').start('sh', '-c', 'node server.mjs');
  await host('traced').start('sh', '-c', 'echo $(hostname)');
  await record('node', null, async () => (await fetch('http://simulated/')).text());
});`,
    'server.mjs': `
import { createServer } from 'node:http';
${server('String(process.uptime())')}`,
  });
  const first = await perform('it');
  expect(failureOf(first)).toBeUndefined();
  expect(first.traced).toEqual(['sh']);
  for (const traced of ['as needed', first.traced] as const)
    expect(fingerprint((await perform('it', traced)).history)).toBe(fingerprint(first.history));
});
