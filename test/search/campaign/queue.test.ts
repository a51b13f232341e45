// @module-tag slow
// @module-tag serial
import { mkdirSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { announce } from '../../../src/search/campaign/queue/presence.ts';
import { connectQueue } from '../../../src/search/campaign/queue/redis.ts';
import { compiled } from '../../cli/compiled.ts';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { NO_REDIS, startRedis } from './redis-server.ts';
import { keptFiles, linesOf, runsOf } from './stored-campaign.ts';

const temporary = temporaryFolder();

const CAMPAIGN = `
systems: [abd, { system: paxos, bugs: [accepts-lower-ballot] }]
timeLimit: 1s
recovery: 0
settle: 1s
nodes: 3
concurrency: 3
rate: 20
seeds: [1..15, nightly]
`;

/** Processes of their own take their time on a busy machine (ms). */
const SLOW = 240_000;

let redis: Awaited<ReturnType<typeof startRedis>> | undefined;
let file: string;
const workers: ReturnType<typeof startWorker>[] = [];

// Each test has its own Redis, because workers and their keys outlive a test.
beforeEach(async ({ task }) => {
  file = temporary('c.yaml');
  writeFileSync(file, CAMPAIGN);
  mkdirSync(temporary(task.id));
  if (NO_REDIS === undefined) redis = await startRedis(temporary(task.id));
}, SLOW);

afterEach(async () => {
  const ended = workers.splice(0);
  for (const worker of ended) worker.kill('SIGKILL');
  await Promise.all(ended);
  await redis?.stop();
});

function startWorker(url: string, more: readonly string[] = []) {
  return compiled('worker', '--queue', url, '--threads', '1', ...more);
}

/** A worker that waits for campaigns. */
async function readyWorker(url: string, ...more: readonly string[]): Promise<{ kill(): void }> {
  const worker = startWorker(url, more);
  workers.push(worker);
  await new Promise<void>((resolve) => {
    worker.stdout.on('data', (text) => String(text).includes('waiting for campaigns') && resolve());
  });
  return { kill: () => worker.kill('SIGKILL') };
}

test('two workers, one killed midway, find run for run what the local pool finds', { timeout: SLOW }, async ({
  skip,
}) => {
  if (redis === undefined) return skip(NO_REDIS);

  const [local, queued] = [temporary('local'), temporary('queued')];
  const [first] = await Promise.all([readyWorker(redis.url), readyWorker(redis.url)]);
  const campaign = compiled('campaign', file, '--queue', redis.url, '--store', queued);
  while (linesOf(queued).length === 0) await new Promise((resolve) => setTimeout(resolve, 10));
  first.kill();
  const { exitCode, stdout, stderr } = await campaign;
  expect(linesOf(queued), stderr).toHaveLength(2 * 16);
  const here = await compiled('campaign', file, '--store', local, '--threads', '1');
  expect([exitCode, here.exitCode]).toEqual([1, 1]);
  expect(runsOf(queued)).toEqual(runsOf(local));
  expect(stdout).toMatch(/^32 runs: ✗ \d+ invalid, ✓ \d+ valid$/m);
  expect(keptFiles(queued)).toEqual(keptFiles(local));
  expect(Object.keys(keptFiles(local)).length).toBeGreaterThan(4);
});

test(
  'a worker of another build than the campaign is refused',
  async ({ skip }) => {
    if (redis === undefined) return skip(NO_REDIS);
    const server = await connectQueue(redis.url);
    const theirs = { id: 'elsewhere:1', build: '0.0.1+00000000', threads: 0, campaign: 'old' };
    await server.redis.set('momus:campaign:elsewhere:1', JSON.stringify(theirs));
    const { exitCode, stderr } = await startWorker(redis.url);
    await server.redis.del('momus:campaign:elsewhere:1');
    await server.close();
    expect({ exitCode, stderr }).toMatchObject({ exitCode: 64 });
    expect(stderr).toMatch(
      /refused: campaign old of elsewhere:1 at redis:\S+ runs momus 0\.0\.1\+0+, this is \S+; install the same/,
    );
  },
  SLOW,
);

test('processes at a queue know of each other', async ({ skip }) => {
  if (redis === undefined) return skip(NO_REDIS);
  const server = await connectQueue(redis.url);
  const presence = await announce(server.redis, 'campaign', { threads: 0, campaign: 'mine' });
  expect(await server.redis.keys('momus:campaign:*')).toHaveLength(1);
  await presence.stop();
  expect(await server.redis.keys('momus:campaign:*')).toEqual([]);
  await server.close();
});

test.each([
  [
    'redis://127.0.0.1:1',
    /can't reach Redis at redis:\/\/127\.0\.0\.1:1: .*ECONNREFUSED.*; is the server running\?/,
  ],
  ['localhost:6379', /"localhost:6379" is not an address; write redis:\/\/host:6379/],
])('a queue at %s is refused in one line', async (url, message) => {
  const { code, err } = await momus('campaign', file, '--queue', url, '--store', temporary('refused'));
  expect(code).toBe(64);
  expect(err).toMatch(message);
  expect(err.split('\n')).toHaveLength(1);
});

test(
  'Redis expires the results that no campaign fetches',
  async ({ skip }) => {
    if (redis === undefined) return skip(NO_REDIS);
    const server = await connectQueue(redis.url);
    await server.worker(
      async (job) => (job === 'bad' ? Promise.reject(new Error('bad')) : (job as never)),
      1,
    );
    for (const jobId of ['good', 'bad']) await server.queue.add('chunk', jobId as never, { jobId });
    const ttls = () =>
      Promise.all(['good', 'bad', 'events'].map((key) => server.redis.ttl(server.queue.toKey(key))));
    await expect.poll(async () => Math.min(...(await ttls())), { timeout: 20_000 }).toBeGreaterThan(3_000);
    await server.close();
  },
  SLOW,
);
