import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { json } from 'node:stream/consumers';
import { counter as counterChecker } from 'momus/checkers';
import { test } from 'momus/test';
import { counter } from './counter.mjs';

/** A search waits for minutes of virtual time, in which Redis would wake up ten times a second. */
const REDIS = ['redis', '--hz', '1'];

/** No later work repairs the findings of these tests, so their searches need not wait for it. */
const HASTY = { recoveryTime: '2 s' };

// Loading `fetch` would take a third of each run.
async function send(method) {
  const sent = request('http://api/count', { method, signal: AbortSignal.timeout(1_000) }).end();
  return json((await once(sent, 'response'))[0]);
}

const increments =
  (...program) =>
  async ({ host }) => {
    await host('api').start(...program);
    await send('POST');
    assert.equal((await send('GET')).count, 1);
  };

test('racy', HASTY, increments('counter.mjs', 'racy'));
test('conflict', increments('counter.mjs', 'conflict'));
test('in a log', HASTY, increments('counter.mjs', 'racy', 'count.log'));

const paths = ['POST /count.body', 'GET /count', 'api.files/count'];
const accept = Object.fromEntries(paths.map((path) => [`difference:${path}`, 'approximate']));
test('accepted', { accept }, increments('counter.mjs', 'racy'));

// As supertest does, start a server in this process for each request.
test('in process', HASTY, async () => {
  const app = counter('racy');
  const call = async (method) => {
    const server = createServer(app).listen(0);
    const [response] = await once(
      request({ port: server.address().port, method, agent: false }).end(),
      'response',
    );
    const [body] = await response.toArray();
    server.close();
    return JSON.parse(body);
  };
  await call('POST');
  assert.equal((await call('GET')).count, 1);
});

// A control of `npm run bench -- interleave`.
test('atomic steps', HASTY, async ({ host, record }) => {
  await host('redis').start(...REDIS);
  // A static import would slow down every run of the other tests.
  const { Redis } = await import('ioredis');
  const redis = new Redis('redis://redis', { autoResendUnfulfilledCommands: false, commandTimeout: 1_000 });
  redis.on('error', () => {});
  const add = async (n) => void (await redis.incrby('n', n));
  await record('add', 1, add);
  await record('add', 2, add);
  assert.equal(await record('read', null, () => redis.get('n')), '3');
  redis.disconnect();
});

test('checked', async ({ host, record, check }) => {
  await host('api').start('counter.mjs', 'racy');
  await send('GET');
  await record('add', 1, async () => void (await send('POST')));
  await send('POST');
  await record('read', null, async () => (await send('GET')).count);
  await check(counterChecker());
});

test('only reads', async ({ host }) => {
  await host('api').start('counter.mjs', 'racy');
  await send('GET');
});

test('no reads', async ({ host }) => {
  await host('api').start('memory.mjs', 'count');
  await send('POST');
});

test('late duplicate', async ({ host, sleep }) => {
  const charge = (_, response) => response.end('{}');
  await host('payments').run(() => void createServer(charge).listen(80));
  await host('api').start('memory.mjs', 'chargeWithBackoff');
  await (await fetch('http://api/', { method: 'POST' })).text();
  await sleep('1 s');
  await (await fetch('http://api/')).text();
});
