// @module-tag slow
import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseNemeses } from '../../src/core/spec/nemesis-text.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { SECOND } from '../../src/core/world/nanos.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import { recordRun } from '../../src/run/pool/record-run.ts';
import {
  HEARTBEAT,
  type JudgedRun,
  newSharedCounters,
  STOP,
  STOP_LEVELS,
} from '../../src/run/pool/run-task.ts';
import { registryWith } from '../../src/run/user-files/registry-with.ts';
import { Store } from '../../src/store/store.ts';
import { temporaryFolder } from '../histories/temporary.ts';

const temporary = temporaryFolder();

/** Longer than any test can wait. */
const ENDLESS = 1e6 * SECOND;

function functionTest(holds: boolean) {
  const system = temporary(`${holds}.test.mjs`);
  writeFileSync(
    system,
    `import { test } from 'momus/test';
    test('endless', { timeLimit: '1000000 s' }, async ({ clients, always }) => {
      let count = 0;
      await clients(2, { rate: 100, for: '900000 s' }, async ({ record }) => {
        const value = await record('count', null, async () => ++count);
        always('skips ten', ${holds} || value !== 10);
      });
    });`,
  );
  return { system, workload: 'endless', seed: 1 };
}

function actors(holds: boolean) {
  const bugs = holds ? [] : ['applies-own-first'];
  const nemeses = parseNemeses('packet');
  return {
    system: 'state-machine-replication',
    workload: 'register',
    bugs,
    nemeses,
    seed: 1,
    timeLimit: ENDLESS,
  };
}

/** Ends the budget after the first events of a run. */
async function stopAtBudget(input: Parameters<typeof resolveSpec>[0]) {
  const registry = await registryWith(input);
  const { spec } = resolveSpec(input, registry);
  const signs = newSharedCounters();
  const task = { spec, seeds: [1], store: '', keep: 'brought', apart: false, signs } as const;
  const running = recordRun(1, task, new Store(''));
  await expect.poll(() => Atomics.load(signs, HEARTBEAT), { timeout: 60_000 }).toBeGreaterThan(1_000);
  Atomics.store(signs, STOP, STOP_LEVELS.finish);
  return { result: await running, registry };
}

test.each([functionTest, actors])(
  'a violation in the prefix gives a failing run that replays: %o',
  async (of) => {
    const { result, registry } = await stopAtBudget(of(false));
    expect(result).toMatchObject({ state: 'judged', outcome: { valid: false } });
    const { spec, fingerprint } = (result as JudgedRun).outcome;
    expect((await runSpec(resolveSpec(spec, registry))).outcome).toMatchObject({ valid: false, fingerprint });
  },
);

test.each([functionTest, actors])('a prefix without a violation has no verdict: %o', async (of) => {
  expect((await stopAtBudget(of(true))).result.state).toBe('stopped');
});
