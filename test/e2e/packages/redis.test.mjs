import assert from 'node:assert/strict';
import { Redis } from 'ioredis';
import { test } from 'momus/test';

/** Writes until the power fails, and answers how often Redis said that it had. */
async function countUntilPowerFails({ host, sleep }, ...args) {
  const redis = host('redis');
  await redis.start('redis', ...args);
  const client = new Redis({ host: 'redis', retryStrategy: () => 50 });
  client.on('error', () => {});
  let counted = 0;
  const counting = (async () => {
    for (;;) {
      const answers = await client.multi().incr('count').rpush('list', 'x').exec();
      counted = answers[0][1];
      await sleep('5 ms');
    }
  })().catch(() => {});
  await sleep('2500 ms');
  redis.losePower();
  client.disconnect();
  await counting;
  await redis.restart();
  const after = new Redis({ host: 'redis' });
  const kept = Number(await after.get('count'));
  assert.equal(await after.llen('list'), kept);
  after.disconnect();
  return { counted, kept };
}

test.each(3)('Redis that appends and always syncs keeps what it has acknowledged', async (tools) => {
  const { counted, kept } = await countUntilPowerFails(
    tools,
    '--appendonly',
    'yes',
    '--appendfsync',
    'always',
  );
  assert.ok(counted > 10 && kept >= counted, `${kept} of ${counted}`);
});

test.each(3)('Redis that syncs every second loses no more than that', async (tools) => {
  const { counted, kept } = await countUntilPowerFails(tools, '--appendonly', 'yes');
  assert.ok(kept > 0 && kept < counted, `${kept} of ${counted}`);
});

test('Redis that does not append has nothing left', async (tools) => {
  assert.equal((await countUntilPowerFails(tools)).kept, 0);
});

test.each(3)('Redis that restarts has what it had, and no more', async ({ host, random, sleep }) => {
  const redis = host('redis');
  await redis.start('redis', '--appendonly', 'yes', '--appendfsync', 'always');
  const connect = () => new Redis({ host: 'redis' });
  let client = connect();
  const changes = [
    (key) => client.rpush(key, ...'abcde'),
    (key) => client.lpush(key, random(10)),
    (key) => client.lpop(key, 2),
    (key) => client.linsert(key, 'BEFORE', 'c', 'x'),
    (key) => client.lrem(key, 1, 'b'),
    (key) => client.ltrim(key, 1, -2),
    (key) => client.rpoplpush(key, 'one'),
    (key) => client.multi().rpush(key, 'y').lpop('one').exec(),
    (key) => client.del(key),
    (key) => client.pexpire(key, 60_000),
    (key) => client.persist(key),
  ];
  const all = () => Promise.all(['one', 'two'].map((key) => client.lrange(key, 0, -1)));
  for (let restarts = 0; restarts < 10; restarts++) {
    await client.set('lock', 'mine', 'PX', 100);
    await client.pexpire('lock', 60_000);
    for (let i = 0; i < 30; i++) await random(changes)(random(['one', 'two']));
    const before = await all();
    await sleep('200 ms');
    client.disconnect();
    redis.losePower();
    await redis.restart();
    client = connect();
    assert.deepEqual(await all(), before);
    assert.equal(await client.get('lock'), 'mine');
  }
  client.disconnect();
});
