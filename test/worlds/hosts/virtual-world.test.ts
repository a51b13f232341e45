// @module-tag slow
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { fingerprint } from '../../../histories/fingerprint.ts';
import { SERVERS } from '../../../src/worlds/hosts/installed-programs/servers.ts';
import { runInWorker } from '../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { locateBinary } from '../../../src/worlds/local/programs/required.ts';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { keepProjects } from '../node/project.ts';
import { failureOf } from './failure-of.ts';
import { projectWith } from './project-with.ts';
import { WALLET } from './wallet.ts';

keepProjects();

const unsupported = await whyNoVirtualTime();

/** Skips a test with the reason where this machine can't run it. */
function needs(skip: (condition: boolean, why: string) => void, server?: string): void {
  skip(unsupported !== undefined, `the virtual world: ${unsupported}`);
  const isThere = server === undefined || locateBinary(SERVERS[server]!.program) !== null;
  skip(!isThere, `${server} is not on this machine`);
}

/** Runs a test of these files, which may import Momus and `pg`. */
function performer(files: Readonly<Record<string, string>>) {
  const folder = projectWith(['pg'], files);
  return (name: string, seed = 1) =>
    runInWorker({ file: join(folder, 'it.test.mjs'), test: name, seed, world: 'virtual' });
}

test('a real PostgreSQL lets a service lose updates, in the same way with the same seed, and none with locks', async ({
  skip,
}) => {
  needs(skip, 'postgres');
  const perform = performer(WALLET);
  const first = await perform('deposits ');
  expect(first.thrown?.name).toBe('AssertionError');
  expect(fingerprint((await perform('deposits ')).history)).toBe(fingerprint(first.history));
  const locked = await perform('deposits FOR UPDATE');
  expect(failureOf(locked)).toBeUndefined();
  expect(locked.history.length).toBe(12);
});

const KINDS = `
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { Worker } from 'node:worker_threads';

const child = execFileSync('echo', ['child'], { encoding: 'utf8' }).trim();
const file = new URL('starts', import.meta.url);
writeFileSync(file, 'x', { flag: 'a' });
const starts = readFileSync(file, 'utf8').length;
const code = "require('node:worker_threads').parentPort.postMessage('worker')";
new Worker(code, { eval: true }).on('message', (worker) =>
  createServer((_, response) => response.end([child, worker, starts].join())).listen(80));`;

const HOSTS = `
import assert from 'node:assert/strict';
import { test } from 'momus/test';

const ask = async () => (await fetch('http://api/', { signal: AbortSignal.timeout(500) })).text();

test('faults', async ({ host, network }) => {
  await host('api').start('kinds.mjs');
  assert.equal(await host('ann').run(ask), 'child,worker,1');
  await host('api').kill();
  await assert.rejects(ask);
  await host('api').restart();
  assert.equal(await host('api').run(ask), 'child,worker,2');
  await host('api').losePower();
  await host('api').restart();
  assert.equal(await ask(), 'child,worker,1');
  await host('api').pause();
  await assert.rejects(ask);
  await host('api').resume();
  await network.cut('api', 'test', 'out');
  await assert.rejects(ask);
  await network.heal();
  assert.equal(await ask(), 'child,worker,1');
});

test('no such program', async ({ host }) => {
  await host('api').start('no-such-server', '--port', 80);
});`;

test('real Node programs have child processes and threads, and suffer what happens to their hosts', async ({
  skip,
}) => {
  needs(skip);
  const perform = performer({ 'kinds.mjs': KINDS, 'it.test.mjs': HOSTS });
  expect(failureOf(await perform('faults'))).toBeUndefined();
  expect((await perform('no such program')).thrown?.message).toMatch(
    /^there is no file .*no-such-server, and no program "no-such-server" on this machine$/,
  );
});

const TELLING = `
import { always, record } from 'momus/test';
await record('write', 5, async () => {});
always('it is right', false);`;

const TOLD = `
import { test } from 'momus/test';
test('told', async ({ host }) => {
  await host('api').start('telling.mjs');
});`;

test('real Node programs record what they do, and what must always hold', async ({ skip }) => {
  needs(skip);
  const { history, output } = await performer({ 'telling.mjs': TELLING, 'it.test.mjs': TOLD })('told');
  const events = Array.from({ length: history.length }, (_, i) => history.op(i));
  expect(events.map(({ f, node, value }) => [f, node, value])).toEqual([
    ['promise', 'api', { promise: 'always', name: 'it is right' }],
    ['write', 'api', 5],
    ['write', 'api', 5],
    ['promise', 'api', expect.objectContaining({ name: 'it is right', held: false })],
  ]);
  expect(output).toEqual({});
});

test('start waits for a program that is still loading, but not for one that polls a file', async ({
  skip,
}) => {
  needs(skip);
  const modules = Array.from({ length: 16 }, (_, i) => `module${i}.sh`);
  const perform = performer({
    ...Object.fromEntries(modules.map((name) => [name, 'sleep 0.5'])),
    'it.test.mjs': `
      import assert from 'node:assert/strict';
      import { test } from 'momus/test';

      test('loading', async ({ host }) => {
        await host('loader').start('sh', '-c', 'for m in module*.sh; do . ./$m; done; echo loaded; sleep 100');
        assert.equal(host('loader').output, 'loaded\\n');
        await host('poller').start('sh', '-c', 'for m in module*.sh; do . ./module0.sh; done; echo done');
        assert.equal(host('poller').output, '');
      });`,
  });
  expect(failureOf(await perform('loading'))).toBeUndefined();
});
