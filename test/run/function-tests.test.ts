// @module-tag slow
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { readCampaign } from '../../src/core/spec/campaign/campaign-file.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import { registryWith, registryWithAll } from '../../src/run/user-files/registry-with.ts';
import { writeProject } from '../cli/function-test-project.ts';
import { temporaryFolder } from '../histories/temporary.ts';

const temporary = temporaryFolder();
let file: string;
beforeAll(() => {
  file = writeProject(temporary('counter'));
});

const run = async (workload: string) =>
  (await runSpec(resolveSpec({ system: file, workload, seed: 1 }, await registryWith({ system: file }))))
    .outcome;

test('a run uses the current code of its programs', async () => {
  expect((await run('it answers')).valid).toBe(true);
  const server = join(file, '../server.mjs');
  writeFileSync(server, readFileSync(server, 'utf8').replace('count = 0', 'count = 1'));
  const { valid, verdicts } = await run('it answers');
  expect(valid).toBe(false);
  expect(verdicts[0]?.anomalies[0]?.message).toContain('not the first');
});

test.each([
  ['promises', "always('it holds', false);"],
  ['crashes', "await host('api').start('crash.mjs');"],
  ['assertions', "await host('api').run('disagree.mjs'); await record('next', 1, () => {});"],
])('with failFast, a run ends at the first violation that the checker %s reports', async (checker, act) => {
  const own = join(file, '../fail-fast.test.mjs');
  writeFileSync(
    join(file, '../disagree.mjs'),
    `import { appendFileSync } from 'node:fs';
for (const value of [1, 2]) appendFileSync(process.env.MOMUS_OUTPUT, JSON.stringify({ agree: 'a', key: 1, value }) + '\\n');`,
  );
  writeFileSync(join(file, '../crash.mjs'), "setTimeout(() => { throw new Error('lost') }, 3000);");
  writeFileSync(
    own,
    `import { test } from 'momus/test';
test('long', async ({ host, sleep, always, record }) => { ${act} await sleep('1 min'); await record('late', 1, () => {}); });`,
  );
  const registry = await registryWith({ system: own });
  const resolved = resolveSpec({ system: own, workload: 'long', seed: 1, failFast: true }, registry);
  const { outcome, history } = await runSpec(resolved);
  expect(outcome.valid).toBe(false);
  expect(outcome.endedBy?.checker).toBe(checker);
  expect([...history].map(({ f }) => f)).not.toContain('late');
});

test('a campaign runs all tests of a file, without its nemeses and nodes', async () => {
  const text = `systems: [${file}, raft]\nnodes: 3\nnemeses: [[kill], [partition]]\nseeds: 1..2\n`;
  const { tests } = readCampaign(
    text,
    'nightly.yaml',
    await registryWithAll([{ system: file }, { system: 'raft' }]),
  );
  const specs = tests.map(({ resolved: { spec } }) => [spec.workload, spec.nemeses.map(({ name }) => name)]);
  expect(specs).toEqual([
    ['no count is lost', []],
    ['it answers', []],
    ['register', ['kill']],
    ['register', ['partition']],
  ]);
});

test("a campaign's settings apply to function tests, except the time limit", async () => {
  const registry = await registryWithAll([{ system: file }]);
  const specOf = (settings: string) =>
    readCampaign(`systems: [${file}]\nseeds: 1\n${settings}`, 'nightly.yaml', registry).tests[0]!.resolved
      .spec;
  expect(specOf('interleave: 7\nfileSystem: btrfs\nsemantics: 6\nstrict: true\ntimeLimit: 1s')).toEqual({
    ...specOf(''),
    interleave: 7,
    fileSystem: 'btrfs',
    strict: true,
  });
});

const RECORDED = "await record('read', null, async () => (await import('node:assert')).fail('not so'));";

test.each([
  ['a function that was not awaited', "host('ann').run(async () => { throw new Error('lost'); });", 'lost'],
  ['a promise that was not awaited', "Promise.reject(new Error('lost'));", 'lost'],
  ['an exit code', 'process.exitCode = 1;', 'process.exitCode to 1'],
  ['a failed assertion in what it records', RECORDED, 'not so'],
  ['a check of nothing', 'await check();', 'check nothing'],
  ['the end of its own process', 'process.exit(0);', 'ended its own process with exit code 0'],
])('a test fails by %s as its last act', async (_, act, message) => {
  const own = join(file, '../last-act.test.mjs');
  writeFileSync(
    own,
    `import { test } from 'momus/test';\ntest('last act', async ({ host, record, check }) => { ${act} });\n`,
  );
  const spec = resolveSpec(
    { system: own, workload: 'last act', seed: 1 },
    await registryWith({ system: own }),
  );
  const { valid, verdicts } = (await runSpec(spec)).outcome;
  expect(valid).toBe(false);
  expect(verdicts[0]?.anomalies[0]?.message).toContain(message);
});

test('a pass that did not inject all scripted faults has a blind spot', async () => {
  const own = join(file, '../scripted.test.mjs');
  writeFileSync(
    own,
    "import { test } from 'momus/test';\ntest('one', async ({ faults, always }) => { await faults({ for: '10 s' }); always('up', true); });",
  );
  const registry = await registryWith({ system: own });
  const doubts = async (...times: readonly number[]) => {
    const faults = [
      ...times.map((at) => ({ at, kind: 'network/cut', grudge: {}, mode: 'drop' }) as const),
      { at: 5e9, kind: 'network/heal' } as const,
    ];
    const { outcome } = await runSpec(resolveSpec({ system: own, seed: 1, script: { faults } }, registry));
    expect(outcome.valid).toBe(true);
    return outcome.verdicts.flatMap(({ vacuous }) => vacuous);
  };
  expect(await doubts(4e9)).toEqual([]);
  expect(await doubts(1)).toEqual([expect.stringContaining('no fault of the script was injected')]);
  expect(await doubts(1, 4e9)).toEqual([expect.stringMatching(/^1 of 2 faults .* network\/cut at 1ns$/)]);
});
