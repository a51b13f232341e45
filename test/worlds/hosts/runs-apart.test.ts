// @module-tag slow
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { fingerprint } from '../../../histories/fingerprint.ts';
import { runInWorker } from '../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { project } from '../node/project.ts';
import { failureOf } from './failure-of.ts';

const FILES = {
  'greeter.mjs': `
import { createServer } from 'node:http2';
createServer((_, response) => response.end('hello')).listen(80);`,
  'blocks.mjs': `
import { createServer } from 'node:http';
Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
createServer((_, response) => response.end('awake')).listen(80);`,
  'it.test.mjs': `
import { connect } from 'node:http2';
import { test } from 'momus/test';

test('leaves a connection', async ({ host }) => {
  await host('greeter').start('greeter.mjs');
  const request = connect('http://greeter').request({ ':path': '/' });
  await new Promise((resolve) => request.on('data', resolve));
});

test('blocks', async ({ host }) => {
  await host('sleeper').start('blocks.mjs');
  await fetch('http://sleeper/');
});`,
};

test('a program may block after another run in the same process has left an HTTP/2 connection open', async () => {
  const file = join(project(FILES), 'it.test.mjs');
  for (const name of ['leaves a connection', 'blocks'])
    expect(failureOf(await runInWorker({ file, test: name, seed: 1 }))).toBeUndefined();
});

const PATCHING = {
  'patch.mjs': `
import { ServerResponse } from 'node:http';
export function patch() {
  Array.prototype.at = () => 'patched';
  ServerResponse.prototype.patched = true;
  Object.defineProperty(globalThis, 'patched', { value: true });
}
export const patches = () => [[0].at(0), ServerResponse.prototype.patched, globalThis.patched].filter(Boolean).length;`,
  'counter.mjs': `
import { createServer } from 'node:http';
import { patch, patches } from './patch.mjs';
let count = 0;
createServer((request, response) => {
  if (request.url === '/patch') patch();
  response.end([patches(), count++, Math.random(), Date.now()].join());
}).listen(80);`,
  'it.test.mjs': `
import assert from 'node:assert';
import { test } from 'momus/test';
import { patch, patches } from './patch.mjs';
const get = async (path) => (await fetch('http://counter' + path)).text();

test('counts', async ({ host, record }) => {
  await host('counter').start('counter.mjs');
  for (let i = 0; i < 3; i++) await record('get', patches(), () => get('/'));
});

test('patches', async ({ host }) => {
  await host('counter').start('counter.mjs');
  patch();
  assert.equal(patches(), 3);
  assert.match(await get('/patch'), /^3,/);
});`,
};

test('a seed has the same fingerprint in a new process, after another seed, and after a test that patched built-in prototypes', async () => {
  const file = join(project(PATCHING), 'it.test.mjs');
  const run = async (name: string, seed: number, nodeFlags?: readonly string[]) => {
    const result = await runInWorker({ file, test: name, seed }, { nodeFlags });
    expect(failureOf(result)).toBeUndefined();
    return fingerprint(result.history);
  };
  // A run with flags gets a process of its own.
  const cold = await run('counts', 1, []);
  expect(await run('counts', 2)).not.toBe(cold);
  expect(await run('counts', 1)).toBe(cold);
  await run('patches', 1);
  expect(await run('counts', 1)).toBe(cold);
});
