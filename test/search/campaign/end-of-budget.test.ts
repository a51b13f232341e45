// @module-tag slow
// @module-tag serial
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { RunPool } from '../../../src/run/pool/run-pool.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';
import { CampaignPools } from '../../../src/search/campaign/queue/campaign-pools.ts';
import { queueExecutor } from '../../../src/search/campaign/queue/queue-executor.ts';
import { serveQueue } from '../../../src/search/campaign/queue/serve.ts';
import { localExecutor } from '../../../src/search/executor/local-executor.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { NO_REDIS, startRedis } from './redis-server.ts';

const temporary = temporaryFolder();

const newPool = () => new RunPool({ threads: 1, grace: 100 });

/** A run whose checker finds a violation, long after the pool's grace period. `isChecking` resolves when the checker begins. */
async function slowToFail(folder: string) {
  mkdirSync(folder, { recursive: true });
  const [checker, marker] = [join(folder, 'slow.mjs'), join(folder, 'checking')];
  writeFileSync(
    checker,
    `import { writeFileSync } from 'node:fs';
export const checker = {
  name: 'slow', about: 'takes its time',
  check() {
    writeFileSync(${JSON.stringify(marker)}, '');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_500);
    return { checker: 'slow', valid: false, anomalies: [{ kind: 'late', message: 'Late.', ops: [] }], counts: {}, vacuous: [] };
  },
};`,
  );
  const input = { system: 'abd', seed: 1, timeLimit: 1e9, checkers: [checker] };
  const { spec } = resolveSpec(input, await registryWith(input));
  return {
    chunk: { testId: 'slow', spec, seeds: [1, 2], untilInvalid: false },
    isChecking: () => expect.poll(() => existsSync(marker), { timeout: 60_000, interval: 10 }).toBe(true),
  };
}

test.each([
  ['finish', [{ line: { seed: 1, valid: false } }]],
  ['stop', []],
] as const)('a run that is being checked when an executor is told to %s', async (how, reports) => {
  const { chunk, isChecking } = await slowToFail(temporary(how));
  const executor = localExecutor(newPool());
  onTestFinished(() => executor.close());
  const performed = executor.perform(chunk);
  await isChecking();
  await executor[how]();
  expect(await performed).toMatchObject(reports);
});

test.runIf(NO_REDIS === undefined)(
  "a worker reports the failure that it is checking at a campaign's time limit, and goes on serving other campaigns",
  async () => {
    const { chunk, isChecking } = await slowToFail(temporary('queue'));
    const redis = await startRedis(temporary('queue'));
    let pool: RunPool;
    const pools = new CampaignPools(() => (pool = newPool()));
    const serving = await serveQueue(redis.url, pools, { refuse: () => undefined, onRefusal() {} });
    const [ending, other] = [await queueExecutor(redis.url, 'a'), await queueExecutor(redis.url, 'b')];
    onTestFinished(async () => {
      await Promise.all([ending.close(), other.close(), serving.stop()]);
      await pools.close();
      await redis.stop();
    });

    const active = ending.perform(chunk);
    await isChecking();
    const waiting = ending.perform({ ...chunk, seeds: [3] });
    await ending.finish();
    expect(await active).toMatchObject([{ line: { seed: 1, valid: false }, whole: expect.anything() }]);
    expect(await waiting).toEqual([]);

    const stopped: unknown[] = [];
    const spec = { ...chunk.spec, checkers: [], timeLimit: 1e15 };
    const endless = other.perform({ ...chunk, spec, seeds: [4] }, (run) => stopped.push(run.seed));
    await expect.poll(() => pool.activeRuns[0]?.phase, { timeout: 60_000 }).toBe('workload');
    await other.finish();
    expect([await endless, stopped]).toEqual([[], [4]]);
  },
);
