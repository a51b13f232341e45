// @module-tag slow
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runInWorker } from '../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { keepProjects, project } from '../node/project.ts';
import { failureOf } from './failure-of.ts';

keepProjects();

const FILES = {
  'api.mjs': `
import { createServer } from 'node:http';
createServer((request, response) => response.end(request.socket.remoteAddress)).listen(80);`,
  'worker.mjs': 'for (;;) await new Promise((resolve) => setTimeout(resolve, 50));',
  'hosts.test.mjs': `
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import http from 'node:http';
import { test } from 'momus/test';

const asked = () => new Promise((resolve, reject) =>
  http.get('http://api/', (answer) => answer.setEncoding('utf8').on('data', resolve)).on('error', reject));
const fetched = async () => (await fetch('http://api/')).text();

test('each has connections of its own', async ({ host, network, sleep }) => {
  await host('api').start('api.mjs');
  for (const name of ['ann', 'bob', 'ann'])
    for (const ask of [asked, fetched]) {
      assert.equal(await host(name).run(ask), '::ffff:' + host(name).address);
      await sleep(10);
    }
});

test('a worker that never comes to an end has begun', async ({ host }) => {
  await host('worker').start('worker.mjs');
  await host('worker').restart();
});

test('one whose host is killed does nothing more', async ({ host, sleep, record }) => {
  await host('api').start('api.mjs');
  const did = [];
  const running = host('ann').run(async () => {
    for (;;) {
      did.push(await fetched());
      await sleep('1 s');
    }
  });
  const recording = host('ann').run(() => record('wait', null, () => sleep('1 h')));
  await sleep('2500 ms');
  host('ann').kill();
  assert.deepEqual([await running, await recording], [undefined, undefined]);
  await sleep('5 s');
  assert.equal(did.length, 3);
  assert.equal(await host('ann').run(fetched), did[0]);
});

test('one that a power loss ends resolves after the data is lost', async ({ host, faults, sleep }) => {
  const db = host('db');
  const plan = faults({ for: '2 s', 'disk:kinds=lose-unsynced,interval=100ms': 'db' });
  await db.run(async () => {
    for (let n = 0; n < 20; n++) fs.appendFileSync('log', 'x'.repeat(4096));
    await sleep('1 h');
  });
  const read = () => fs.existsSync('log') && fs.readFileSync('log', 'utf8');
  const first = db.run(read);
  await sleep(1);
  assert.ok(db.run(read) === first, 'the file changed');
  await plan;
});

test('one whose host is killed writes no more files', async ({ host, sleep }) => {
  const db = host('db');
  const wait = () => new Promise((resolve) => setTimeout(resolve, 10));
  for (const append of [fs.promises.appendFile, fs.appendFileSync])
    db.run(async () => {
      for (let n = 0; n < 50; n++) await Promise.all([append('log', 'x'), wait()]);
    });
  db.run(() => void setTimeout(() => assert.ok(fs.existsSync('log') && !fs.appendFileSync('log', 'x')), 500));
  await sleep(100);
  await db.kill();
  const size = () => fs.statSync('log').size;
  const first = db.run(size);
  await sleep('1 s');
  assert.ok(db.run(size) === first, 'the file changed');
});

test('a synchronous one that is killed has no result', async ({ host, faults }) => {
  const db = host('db');
  const plan = faults({ for: '200 ms', 'kill:interval=10ms,duration=10ms': 'db' });
  const began = Date.now();
  const write = () => {
    while (Date.now() - began < 300) fs.writeFileSync('data', 'x', { flush: true });
    return 'done';
  };
  await new Promise((resolve) => setImmediate(resolve));
  assert.equal(db.run(write), undefined);
  await plan;
});

test('each has a clock of its own', async ({ host, faults, sleep }) => {
  const ahead = [];
  const compare = async () => {
    for (let i = 0; i < 20; i++) {
      ahead.push(Math.abs(host('ann').run(() => Date.now()) - Date.now()), Math.abs(new Date() - host('bob').run(() => new Date())));
      await sleep(500);
    }
  };
  host('ann');
  await Promise.all([faults({ for: '10 s', clock: ['ann'] }), compare()]);
  assert.ok(Math.max(...ahead.filter((_, i) => i % 2 === 0)) > 10);
  assert.ok(Math.max(...ahead.filter((_, i) => i % 2 === 1)) < 2);
});

test('faults hit only hosts that are there, and only as they can be hit', async ({ faults, host, network }) => {
  await host('api').start('api.mjs');
  assert.throws(() => host('apo').kill(), /nothing was started on "apo" \\(did you mean "api"\\?\\)/);
  assert.throws(() => network.cut('api', 'bob'), /there is no host "bob"/);
  await assert.rejects(faults({ byzantine: ['api'] }), /uses process.lie, which the sim world can't do: real servers/);
});`,
};

test('a program that asks for work in a loop counts as started', async () => {
  const file = join(project(FILES), 'hosts.test.mjs');
  const { history } = await runInWorker({
    file,
    test: 'a worker that never comes to an end has begun',
    seed: 1,
  });
  expect(failureOf({ history })).toBeUndefined();
});

test('functions on hosts have connections of their own, and end with their hosts', async () => {
  const file = join(project(FILES), 'hosts.test.mjs');
  const run = (name: string) => runInWorker({ file, test: name, seed: 1 });
  expect(failureOf(await run('each has connections of its own'))).toBeUndefined();
  expect(failureOf(await run('each has a clock of its own'))).toBeUndefined();
  expect(
    failureOf(await run('faults hit only hosts that are there, and only as they can be hit')),
  ).toBeUndefined();
  const { history } = await run('one whose host is killed does nothing more');
  expect(failureOf({ history })).toBeUndefined();
  expect(
    Array.from({ length: history.length }, (_, i) => history.op(i))
      .filter(({ f }) => f === 'wait')
      .map(({ type, error }) => [type, error]),
  ).toEqual([
    ['invoke', undefined],
    ['info', 'killed'],
  ]);
});

test.each([
  'one that a power loss ends resolves after the data is lost',
  'one whose host is killed writes no more files',
  'a synchronous one that is killed has no result',
])('a kill is complete: %s', async (name) => {
  const task = { file: join(project(FILES), 'hosts.test.mjs'), test: name, seed: 1 };
  expect(failureOf(await runInWorker(task))).toBeUndefined();
});
