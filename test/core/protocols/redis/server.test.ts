// @module-tag slow
import { Redis } from 'ioredis';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { type Channel, ConnectionError, type Login } from '../../../../src/core/protocols/contents.ts';
import { REDIS } from '../../../../src/core/protocols/redis/redis.ts';
import { temporaryDirectory } from '../../../../src/core/runtime/temporary-directory.ts';
import { PYTHON_REDIS, REDIS as REDIS_SERVER } from '../../../suite/requirements.ts';
import { channelTo, decode, recordingProxy } from '../loopback.ts';
import { runPython, startServer } from '../server-process.ts';

await REDIS.load!();

const YEAR_2100 = { seconds: '4102444800', text: '2100-01-01T00:00:00.000Z' };
const WITHOUT_EXPIRY_TIMES = ['--rename-command', 'PEXPIRETIME', ''];

async function startRedis(...flags: string[]) {
  const directory = temporaryDirectory('redis');
  const server = await startServer('redis-server', (port) => [
    ...['--port', port, '--bind', '127.0.0.1', '--dir', directory.path, '--save', ''],
    ...['--enable-debug-command', 'yes', '--requirepass', 'secret', ...flags],
  ]);
  const redis = new Redis(server.port, '127.0.0.1', { password: 'secret' }).on('error', () => {});
  const traffic = { roundTrips: 0, bytes: 0 };
  onTestFinished(async () => {
    redis.disconnect();
    await server.stop();
    directory.remove();
  });
  const connect = (): Channel => {
    const channel = channelTo(server.port);
    return {
      ...channel,
      exchange(request, read) {
        traffic.roundTrips++;
        traffic.bytes += request.length;
        return channel.exchange(request, read);
      },
    };
  };
  return {
    server,
    redis,
    traffic,
    async run(...commands: string[]) {
      for (const [name, ...args] of commands.map((command) => command.split(' ')))
        await redis.call(name!, ...args);
    },
    async begin(login: Login = { database: '0', password: 'secret' }, passwords: string[] = []) {
      const contents = REDIS.contents!({ connect, environment: {}, passwords }, login);
      await contents.begin();
      return contents;
    },
  };
}

describe.runIf(REDIS_SERVER.isMet())('a real Redis server', () => {
  const CALLS = [
    'SET lock:1 me NX PX 5000',
    'WATCH a',
    'MULTI; INCRBY a 1; EXPIRE a 60; EXEC',
    'BLPOP queue 0.01',
  ];
  const drivers: Record<string, (port: number) => Promise<void>> = {
    async ioredis(port) {
      const redis = new Redis(port, '127.0.0.1', { password: 'secret', db: 2 });
      await redis.call('SET', 'lock:1', 'me', 'NX', 'PX', 5_000);
      await redis.watch('a');
      await redis.multi().incrby('a', 1).expire('a', 60).exec();
      await redis.blpop('queue', 0.01);
      await redis.quit();
    },
    'redis-py': (port) =>
      runPython(`
import redis
r = redis.Redis('127.0.0.1', ${port}, 2, 'secret')
r.execute_command('SET', 'lock:1', 'me', 'NX', 'PX', 5000)
r.transaction(lambda p: (p.multi(), p.incr('a'), p.expire('a', 60)), 'a')
r.blpop('queue', 0.01)`),
  };

  test.for(Object.keys(drivers))('decodes the calls of %s', async (driver, { skip }) => {
    skip(driver === 'redis-py' && !PYTHON_REDIS.isMet());
    const proxy = await recordingProxy((await startRedis()).server.port);
    await drivers[driver]!(proxy.port);
    proxy.close();
    const { calls, logins } = decode(REDIS, proxy.conversations[0]!, () => 3);
    expect(calls.map(({ text }) => text)).toEqual(CALLS);
    expect(calls.map(({ result }) => result?.text)).toEqual(['OK', 'OK', '1; 1', 'nil']);
    expect(logins).toMatchObject([{ database: '2', password: 'secret' }]);
  });

  test('reads every type, and changes nothing', async () => {
    const { redis, run, begin } = await startRedis();
    await run('SET same 1', 'SET gone 1', 'SET user:7 {"a":1}', 'PFADD visitors ann');
    const contents = await begin();
    await run(
      'DEL gone user:7',
      'HSET user:7 b 2 a 1',
      'RPUSH list b a',
      'SADD set b a',
      'ZADD zset 2 a 1 b',
      'PFCOUNT visitors',
    );
    await run(
      'XADD jobs * n 1',
      'XADD jobs * n 2',
      'XGROUP CREATE jobs g 0',
      'XREADGROUP GROUP g c COUNT 1 STREAMS jobs >',
    );
    await redis.set('binary', Buffer.from([0xff, 0x41, 0]));
    const digest = await redis.call('DEBUG', 'DIGEST');
    const added = (key: string, value: unknown, more = {}) => ({
      [key]: { added: [{ key, value, ...more }], removed: [] },
    });
    expect(await contents.changes()).toEqual({
      gone: { added: [], removed: [{ key: 'gone', value: '1' }] },
      'user:#': {
        added: [{ key: 'user:', id: '7', value: { a: '1', b: '2' } }],
        removed: [{ key: 'user:', id: '7', value: { a: 1 } }],
      },
      ...added('binary', '\\xffA\\x00'),
      ...added('list', ['b', 'a']),
      ...added('set', [{ member: 'a' }, { member: 'b' }]),
      ...added('zset', [
        { member: 'b', score: '1' },
        { member: 'a', score: '2' },
      ]),
      ...added('jobs', [{ fields: ['n', '1'] }, { fields: ['n', '2'] }], {
        groups: [{ name: 'g', undelivered: 1, pending: [{ consumer: 'c', fields: ['n', '1'] }] }],
      }),
    });
    expect(contents.unread).toEqual([]);
    expect(await redis.call('DEBUG', 'DIGEST')).toBe(digest);
  });

  test.each([
    ['with', []],
    ['without', WITHOUT_EXPIRY_TIMES],
  ])('reads expiries %s PEXPIRETIME', async (_, flags) => {
    const { run, begin } = await startRedis(...flags);
    await run(
      ...Array.from({ length: 150 }, (_, i) => `SET same:${i} 1 EX 1000`),
      `SET a 1 EXAT ${YEAR_2100.seconds}`,
    );
    const contents = await begin();
    await run('PERSIST a');
    const changes = await contents.changes();
    expect(changes).toEqual({
      a: {
        added: [{ key: 'a', value: '1' }],
        removed: [{ key: 'a', value: '1', $expires: expect.any(String) }],
      },
    });
    const { $expires } = changes.a!.removed[0] as { $expires: string };
    expect(Math.abs(Date.parse($expires) - Date.parse(YEAR_2100.text))).toBeLessThan(
      flags.length > 0 ? 60_000 : 1,
    );
  });

  test('pays only for the changed keys among 100,000', async () => {
    const { run, begin, traffic } = await startRedis();
    await run('DEBUG POPULATE 100000', 'XADD jobs * n 1', 'XGROUP CREATE jobs g 0');
    const contents = await begin();
    await run('SET key:5 new', 'DEL key:6', 'INCR a', 'DEL a', 'XREADGROUP GROUP g c STREAMS jobs >');
    Object.assign(traffic, { roundTrips: 0, bytes: 0 });
    const changes = await contents.changes();
    expect(Object.keys(changes)).toEqual(['jobs', 'key:#']);
    expect(changes['key:#']).toMatchObject({
      added: [{ id: '5', value: 'new' }],
      removed: [{ id: '5' }, { id: '6' }],
    });
    expect(traffic.roundTrips).toBe(2);
    expect(traffic.bytes).toBeLessThan(1_000);
    expect(await contents.changes()).toEqual(changes);
  });

  test.each(['FLUSHDB', 'SWAPDB 0 1', 'a restart'])(
    'notices that %s has removed tracked keys',
    async (cause) => {
      const { server, run, begin } = await startRedis();
      await run('DEBUG POPULATE 300');
      const contents = await begin();
      await (cause === 'a restart' ? server.restart() : run(cause));
      expect((await contents.changes())['key:#']!.removed).toHaveLength(300);
    },
  );

  test('notices a tracked key that has expired, but is still in memory', async () => {
    const { run, begin } = await startRedis();
    await run('DEBUG SET-ACTIVE-EXPIRE 0', 'DEBUG POPULATE 300', 'SET lease 1 PX 1000');
    const contents = await begin();
    await vi.waitFor(async () => expect(Object.keys(await contents.changes())).toEqual(['lease']), 30_000);
  });

  test('tries the known passwords, and names the keys that it may not read', async () => {
    const { run, begin } = await startRedis();
    await run('ACL SETUSER app on >pw ~app:* +@all', 'SELECT 3', 'SET audit:1 x');
    await expect(begin({ database: '3' }, ['wrong'])).rejects.toThrow(ConnectionError);
    expect((await begin({ database: '3', password: 'stale' }, ['wrong', 'secret', 'worse'])).unread).toEqual(
      [],
    );
    expect((await begin({ database: '3', user: 'app', password: 'pw' })).unread).toEqual([
      'the keys audit:#, for which the server returns NOPERM',
    ]);
  });
});
