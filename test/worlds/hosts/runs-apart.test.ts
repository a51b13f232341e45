// @module-tag slow
import { join } from 'node:path';
import { expect, test } from 'vitest';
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
