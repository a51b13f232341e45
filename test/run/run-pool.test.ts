// @module-tag slow
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { afterEach, expect, test } from 'vitest';
import type { TestSpec } from '../../src/core/spec/test-spec.ts';
import { RunPool, type RunPoolOptions } from '../../src/run/pool/run-pool.ts';
import type { RunResult } from '../../src/run/pool/run-task.ts';

const BAD = { worker: new URL('bad-worker.mjs', import.meta.url), threads: 2 };
const pools: RunPool[] = [];

afterEach(async () => {
  for (const pool of pools.splice(0)) await pool.close();
});

function poolOf(options: RunPoolOptions): RunPool {
  const pool = new RunPool(options);
  pools.push(pool);
  return pool;
}

const run = (pool: RunPool, seeds: (string | number)[], untilInvalid = false): Promise<RunResult[]> =>
  pool.run({ spec: {} as TestSpec, seeds, store: '', keep: 'failures', untilInvalid });

const ends = (results: RunResult[]) => results.map(({ seed, state }) => `${seed} ${state}`);

test('results come in the order of the seeds, whatever thread they ran on', async () => {
  const pool = poolOf(BAD);
  const seeds = Array.from({ length: 50 }, (_, i) => i);
  expect((await run(pool, seeds)).map(({ seed }) => seed)).toEqual(seeds);
  expect(pool.runsDone).toBe(50);
});

test.each([
  ['throw', /thrown/],
  ['throw null', /null/],
  ['exit', /exited with code: 3/],
  ['exit 0', /exited with code: 0/],
  ['lose', /0 results were returned for 1 run/],
  ['garble', /the worker thread ended/],
])('a run that ends its thread, or whose result is lost (%s), fails only itself', async (bad, why) => {
  const results = await run(poolOf(BAD), [1, 2, bad, 3, 4], true);
  expect(ends(results)).toEqual(['1 stopped', '2 stopped', `${bad} crashed`, '3 stopped', '4 stopped']);
  expect(results[2]).toMatchObject({ error: expect.stringMatching(why) });
});

test('a run that is brought down while it is judged gets a thread in which it is judged apart', async () => {
  expect(ends(await run(poolOf(BAD), [1, 'judge', 2], true))).toEqual([
    '1 stopped',
    'judge stopped',
    '2 stopped',
  ]);
});

test('a run that hangs is ended, and only it', async () => {
  const results = await run(poolOf({ ...BAD, cpuTimeLimit: 300 }), [1, 'loop', 2], true);
  expect(ends(results)).toEqual(['1 stopped', 'loop crashed', '2 stopped']);
  expect(results[1]).toMatchObject({ error: expect.stringContaining('is there an infinite loop?') });
});

test('a run that waits in real time, longer than it may compute, has not hung', async () => {
  expect(ends(await run(poolOf({ ...BAD, cpuTimeLimit: 100 }), ['rest']))).toEqual(['rest stopped']);
});

test('stopping lets active runs finish', async () => {
  const pool = poolOf({ ...BAD, threads: 1, grace: 120_000 });
  await run(pool, ['so that the thread is up']);
  const running = run(pool, ['wait', 'wait'], true);
  await pool.stop();
  expect(ends(await running)).toEqual(['wait stopped', 'wait stopped']);
});

test('after stopping nothing begins', async () => {
  const pool = poolOf({ ...BAD, threads: 1 });
  await pool.stop();
  expect(await run(pool, [1])).toEqual([]);
});

test('stopping terminates a run that does not yield', async () => {
  const pool = poolOf({ ...BAD, threads: 1 });
  const running = run(pool, ['loop']);
  await pool.stop();
  // The list is empty if the thread had not started yet.
  expect((await running).filter(({ state }) => state !== 'stopped')).toEqual([]);
});

test('closing the pool does not report active runs as crashed', async () => {
  const pool = poolOf({ ...BAD, threads: 1 });
  await run(pool, ['so that the thread is up']);
  const running = run(pool, ['loop', 1, 2]);
  await pool.close();
  // The list is empty if the run had not started yet.
  expect([[], ['loop stopped']]).toContainEqual(ends(await running));
});

test('a pool can be closed while its threads load their modules', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'momus-modules-'));
  try {
    // Each passes on the names of the one before it, which takes long to link.
    const names = Array.from({ length: 300 }, (_, i) => `name${i}`);
    for (let i = 0; i < 200; i++) {
      const text =
        i === 0
          ? names.map((name) => `export const ${name} = 1;`)
          : names.map((name) => `export { ${name} } from './${i - 1}.mjs';`);
      writeFileSync(join(folder, `${i}.mjs`), text.join('\n'));
    }
    writeFileSync(
      join(folder, 'worker.mjs'),
      "export * from './199.mjs'; export const runSeeds = () => new Promise(() => {});",
    );
    const worker = pathToFileURL(join(folder, 'worker.mjs'));
    for (let delay = 0; delay < 600; delay += 120) {
      const pool = poolOf({ worker, threads: 1 });
      const results = run(pool, [1]);
      await sleep(delay);
      await pool.close();
      expect(ends(await results)).toEqual([]);
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
});
