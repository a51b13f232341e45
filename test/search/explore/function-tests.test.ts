// @module-tag slow
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { NO_STEERING, type Steering } from '../../../src/core/world/steering.ts';
import { runSpec } from '../../../src/run/perform/run-spec.ts';
import { RunPool } from '../../../src/run/pool/run-pool.ts';
import type { JudgedRun } from '../../../src/run/pool/run-task.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';
import { explore } from '../../../src/search/explore/explore.ts';
import { projectWith } from '../../worlds/hosts/project-with.ts';
import { keepProjects } from '../../worlds/node/project.ts';

keepProjects();

const pool = new RunPool({ threads: 1 });
afterAll(() => pool.close());

/** A busy machine takes its time (ms). */
const SLOW = 240_000;

const FILES = {
  'store.mjs': `
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
createServer((request, response) => {
  if (process.env.TALKS) console.log('asked for', request.url);
  appendFileSync('log', request.url);
  response.end();
}).listen(80);`,
  'it.test.mjs': `
import { test } from 'momus/test';

// One seed in 65,536 comes to the end.
test('luck', async ({ random, sleep, always, sometimes }) => {
  let row = 0;
  while (row < 16 && random() < 0.5) {
    row++;
    sometimes('sixteen in a row', row === 16, row);
    await sleep('1 s');
  }
  always('luck ends', row < 16);
});

const store = (env) => async ({ host, faults, sleep }) => {
  await host('store').start('store.mjs', { env });
  const over = faults({ for: '5 s', kill: ['store'] });
  for (let i = 0; i < 50; i++) await fetch('http://store/' + i).catch(() => {}).then(() => sleep('100 ms'));
  await over;
};
test('quiet', store({}));
test('talks', store({ TALKS: 'yes' }));`,
};

async function testOf(workload: string, steering?: Steering) {
  const input = { system: join(projectWith([], FILES), 'it.test.mjs'), workload, seed: 1, steering };
  return resolveSpec(input, await registryWith(input));
}

test(
  'a sometimes that comes closer leads the search to what no seed shows, and that run repeats',
  async () => {
    pool.stopAtFailure();
    const results = await explore(await testOf('luck'), 400, pool.runOne);
    const { outcome } = results.at(-1) as JudgedRun;
    expect(outcome.verdicts.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind))).toEqual([
      'luck ends',
    ]);
    expect(outcome.spec.steering!.branches.length).toBeGreaterThan(1);
    const again = await runSpec(resolveSpec(outcome.spec, await registryWith(outcome.spec)));
    expect(again.outcome.fingerprint).toBe(outcome.fingerprint);
  },
  SLOW,
);

test(
  'faults come at cues of unmodified programs, and a line of output moves none of them',
  async () => {
    const faultsOf = async (name: string, cues: number) =>
      (await runSpec(await testOf(name, { ...NO_STEERING, cues }))).outcome.faults!;
    const cued = await faultsOf('quiet', 1);
    expect(cued.length).toBeGreaterThan(2 * (await faultsOf('quiet', 0)).length);
    expect(await faultsOf('talks', 1)).toEqual(cued);
  },
  SLOW,
);
