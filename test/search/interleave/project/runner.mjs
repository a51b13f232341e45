// A suite for `node:test` with the application in its own process. Its timeouts are far shorter than a trial.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { afterEach, test } from 'node:test';
import { counter } from './counter.mjs';

const application = counter(process.env.MODE);

/** Starts a server for each request, as supertest does. */
async function send(method) {
  const server = createServer(application).listen(0);
  await once(server, 'listening');
  const signal = process.env.ABORT && AbortSignal.timeout(1_000);
  const url = `http://127.0.0.1:${server.address().port}/count`;
  try {
    return await (await fetch(url, { method, signal })).json();
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

afterEach(() => rm('count', { force: true }));

test('fails on demand', () => assert.equal(process.env.FAIL, undefined));

test('counts', { timeout: 500 }, async () => {
  await send('POST');
  assert.equal((await send('GET')).count, 1);
});
