// @module-tag slow
// @module-tag serial
import { mkdirSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { registry } from '../../../src/run/registry.ts';
import { buildId } from '../../../src/search/campaign/build.ts';
import { type ChunkAnswer, readChunk } from '../../../src/search/campaign/queue/messages.ts';
import { queueExecutor } from '../../../src/search/campaign/queue/queue-executor.ts';
import { connectQueue, type QueueServer } from '../../../src/search/campaign/queue/redis.ts';
import type { Chunk } from '../../../src/search/executor/chunk.ts';
import { crashLine } from '../../../src/search/executor/run-report.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { NO_REDIS, type RedisServer, startRedis } from './redis-server.ts';

const temporary = temporaryFolder();

const { spec } = resolveSpec({ system: 'abd', seed: 1 }, registry);
const chunk: Chunk = { testId: 'c0ffee', spec, seeds: [7], untilInvalid: false };

/** An answer that says who gave it. */
const answerBy = (worker: number): ChunkAnswer => ({
  worker: String(worker),
  reports: [
    {
      line: { testId: 'c0ffee', seed: 7, valid: true, operations: worker, faults: 0, events: 0, nanos: 0 },
      took: 1,
      hasWhole: false,
    },
  ],
});

let redis: RedisServer;

beforeAll(async () => {
  mkdirSync(temporary('redis'));
  if (NO_REDIS === undefined) redis = await startRedis(temporary('redis'));
});
afterAll(() => redis?.stop());

async function restart(): Promise<void> {
  await redis.stop();
  redis = await startRedis(temporary('redis'), redis.port);
}

const LOSSES: readonly (readonly [string, (server: QueueServer) => Promise<unknown>])[] = [
  ['restarts without its jobs', restart],
];

test.runIf(NO_REDIS === undefined).for(LOSSES)(
  'chunks are handed out again when Redis %s before a worker has them',
  async ([, lose]) => {
    const server = await connectQueue(redis.url);
    const executor = await queueExecutor(redis.url, 'nightly');
    const performed = executor.perform(chunk);
    await expect.poll(() => server.queue.getWaitingCount(), { timeout: 60_000 }).toBe(1);
    await lose(server);
    await server.worker(async () => answerBy(1), 1);
    expect(await performed).toMatchObject([{ line: { seed: 7, operations: 1 } }]);
    await executor.close();
    await server.close();
  },
);

test.runIf(NO_REDIS === undefined)(
  'a worker that comes back with a chunk that was handed out again is not heard',
  async () => {
    const server = await connectQueue(redis.url);
    const executor = await queueExecutor(redis.url, 'nightly');
    const performed = executor.perform(chunk);
    let release = () => {};
    let asked = 0;
    await server.worker(async () => {
      const worker = ++asked;
      if (worker === 1)
        await new Promise<void>((resolve) => {
          release = resolve;
        });
      return answerBy(worker);
    }, 2);
    await expect.poll(() => asked, { timeout: 60_000 }).toBe(1);
    await restart();
    expect(await performed).toMatchObject([{ line: { seed: 7, operations: 2 } }]);
    release();
    await executor.close();
    await server.close();
    expect(asked).toBe(2);
  },
);

test.runIf(NO_REDIS === undefined).for([
  ['one worker', ['a'], true, ['worker a cannot start abd: no libfoo; the other workers take its runs']],
  ['all workers', ['a', 'b'], 'crashed', []],
] as const)(
  'if the servers do not start on %s, only a worker that differs is dropped',
  async ([, broken, valid, named]) => {
    const server = await connectQueue(redis.url);
    for (const id of ['a', 'b'])
      await server.redis.set(`momus:worker:${id}`, JSON.stringify({ id, build: buildId(), threads: 1 }));
    const reasons: string[] = [];
    const executor = await queueExecutor(redis.url, 'nightly', (reason) => reasons.push(reason));
    let jobs = 0;
    await server.worker(async (job) => {
      jobs++;
      const worker = ['a', 'b'].find((id) => !readChunk(job).excluded!.includes(id))!;
      const failure = { line: crashLine(chunk, 7, 'no libfoo'), took: 0, hasWhole: false };
      return broken.some((id) => id === worker) ? { worker, reports: [failure] } : { ...answerBy(1), worker };
    }, 1);
    for (const _ of [1, 2]) expect(await executor.perform(chunk)).toMatchObject([{ line: { valid } }]);
    expect({ reasons, jobs }).toEqual({ reasons: named, jobs: 3 });
    await server.redis.del('momus:worker:a', 'momus:worker:b');
    await executor.close();
    await server.close();
  },
);

test.runIf(NO_REDIS === undefined)('a campaign can be ended while Redis is away', async () => {
  const executor = await queueExecutor(redis.url, 'nightly');
  const performed = executor.perform(chunk);
  await redis.stop();
  await expect.poll(() => executor.where, { timeout: 60_000 }).toBe('no worker: Redis is not responding');
  await executor.stop();
  expect(await performed).toEqual([]);
  await executor.close();
  redis = await startRedis(temporary('redis'), redis.port);
});
