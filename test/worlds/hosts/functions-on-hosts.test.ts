import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runInWorker } from '../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { project } from '../node/project.ts';
import { failureOf } from './failure-of.ts';

const FILES = {
  'api.mjs': `
import { createServer } from 'node:http';
createServer((request, response) => response.end(request.socket.remoteAddress)).listen(80);`,
  'worker.mjs': 'for (;;) await new Promise((resolve) => setTimeout(resolve, 50));',
  'hosts.test.mjs': `
import assert from 'node:assert/strict';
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
