// @module-tag slow
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Verdict } from '../../checkers/checker.ts';
import { exitCodeOfRuns } from '../../src/cli/reports/run-results.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { SECOND } from '../../src/core/world/nanos.ts';
import { worldsOf } from '../../src/core/world/system.ts';
import { recordRun } from '../../src/run/pool/record-run.ts';
import { newSharedCounters } from '../../src/run/pool/run-task.ts';
import { registry } from '../../src/run/registry.ts';
import { Store } from '../../src/store/store.ts';
import { temporaryFolder } from '../histories/temporary.ts';
import { ROOT } from '../source-files.ts';
import { nightlyUnless } from '../suite/tags.ts';
import { keepThreads } from './keep-threads.ts';
import { momus } from './momus.ts';

keepThreads();

const temporary = temporaryFolder();
let stores = 0;

/** Runs a test once, and returns its exit code and the directory of the stored run. */
async function tested(...argv: string[]) {
  const store = temporary(`store-${stores++}`);
  const { code } = await momus('test', ...argv, '--store', store);
  return { code, run: join(store, 'runs', readdirSync(join(store, 'runs'))[0]!) };
}

const summary = (json: string): string[] =>
  (JSON.parse(json) as { verdicts: Verdict[] }).verdicts
    .map(({ checker, valid }) => `${checker}: ${valid}`)
    .sort();

async function expectSameVerdict(
  { code, run }: Awaited<ReturnType<typeof tested>>,
  path = run,
): Promise<void> {
  const checked = await momus('check', path, '--json');
  expect({ code: checked.code, err: checked.err }).toEqual({ code, err: '' });
  expect(summary(checked.out)).toEqual(summary(readFileSync(join(run, 'verdict.json'), 'utf8')));
}

/** One system for each workload, and those whose guarantees are weaker than a bare history suggests. */
const SYSTEMS = [
  ...new Map(
    Object.values(registry.systems)
      .filter((system) => worldsOf(system)[0] === 'sim')
      .flatMap(({ name, serves }) => Object.keys(serves).map((workload) => [workload, name] as const)),
  ),
  ['register', 'quorum-register'],
];

test.each(SYSTEMS)('a stored run of %s on %s gets the verdict of its test', async (workload, system) => {
  // Run in this thread: a command would start a new thread, and compile the simulator again.
  const store = new Store(temporary(`store-${stores++}`));
  store.prepare();
  const { spec } = resolveSpec(
    { system: system!, workload: workload!, seed: 3, timeLimit: SECOND, rate: 20 },
    registry,
  );
  const runs = { spec, seeds: [3], store: store.folder, keep: 'all', untilInvalid: false } as const;
  const result = await recordRun(3, { ...runs, apart: false, signs: newSharedCounters() }, store);
  await expectSameVerdict({ code: exitCodeOfRuns([result]), run: store.folderOf(result.run!) });
});

const RELEASES = join(ROOT, 'test/releases/stores');
const VERSIONS = readdirSync(RELEASES).sort(new Intl.Collator('en', { numeric: true }).compare);

// Later stores repeat the runs of earlier ones, so each commit checks the first and the last.
for (const [i, release] of VERSIONS.entries())
  test(
    `the runs that release ${release} stored get their verdicts`,
    nightlyUnless(i === 0 || i === VERSIONS.length - 1),
    async () => {
      const runs = join(RELEASES, release, 'store/runs');
      const finished = readdirSync(runs).filter((id) => existsSync(join(runs, id, 'run.json')));
      expect(finished).not.toEqual([]);
      for (const id of finished) {
        const { valid } = JSON.parse(readFileSync(join(runs, id, 'verdict.json'), 'utf8'));
        const { out, err } = await momus('check', join(runs, id), '--json');
        expect(JSON.parse(out).valid, id).toBe(valid);
        expect(err, id).not.toContain('has changed');
      }
    },
  );

test('the history inside a stored run is checked as that run, unless flags choose the checker', async () => {
  const stored = await tested('eventual-kv', '--seed', '1', '--time-limit', '5s');
  const history = join(stored.run, 'history.jsonl');
  await expectSameVerdict(stored, history);
  expect([stored.code, (await momus('check', history, '--model', 'register')).code]).toEqual([0, 1]);
});

test('a run whose test did not verify what it declared stays unknown, and is stored once', async () => {
  const idle = ['abd', '--seed', '1', '--time-limit', '100ms', '--nemesis', 'kill'];
  const stored = await tested(...idle);
  expect(stored.code).toBe(2);
  await expectSameVerdict(stored);
  await momus('test', ...idle, '--store', join(stored.run, '../..'));
  expect(readdirSync(join(stored.run, '..'))).toHaveLength(1);
  expect((await momus('show', stored.run)).code).toBe(2);
});

test('an edited history is judged again', async () => {
  const { run } = await tested('raft', '--seed', '1', '--time-limit', '1s');
  const file = join(run, 'history.jsonl');
  writeFileSync(
    file,
    readFileSync(file, 'utf8').replace(/("type":"ok","f":"read".*"value":)\d+/, '$1987654'),
  );
  const { code, err } = await momus('check', run);
  expect(code).toBe(1);
  expect(err).toContain('the history has changed');
});

test('a run that was cut short is no pass', async () => {
  const { run } = await tested('raft', '--seed', '1', '--time-limit', '1s');
  for (const name of ['run.json', 'verdict.json']) rmSync(join(run, name));
  const { code, out } = await momus('check', run);
  expect(code).toBe(2);
  expect(out).toContain('the run did not finish');
});

test('the stored verdict counts where the system cannot be loaded', async () => {
  const { run } = await tested('raft', '--seed', '1', '--time-limit', '1s', '--nemesis', 'none');
  const file = join(run, 'spec.yaml');
  writeFileSync(file, readFileSync(file, 'utf8').replace('system: raft', 'system: ./gone.mjs'));
  const { code, err } = await momus('check', run);
  expect(code).toBe(0);
  expect(err).toContain('the stored verdict is shown');
});

const FUNCTION_TESTS = `
import { test } from 'momus/test';
import { linearizable } from 'momus/checkers';

const register = (answer) => async ({ record, check }) => {
  await record('write', 1, async () => 1);
  await record('read', null, async () => answer);
  await check(linearizable());
};
test('right', register(1));
test('stale', register(null));
test('throws', async () => { throw new Error('no'); });
`;

test('a function test gets the verdicts of its own checkers from the store', async () => {
  const project = temporary('project');
  mkdirSync(project);
  const file = join(project, 'register.test.mjs');
  writeFileSync(file, FUNCTION_TESTS);
  const runs = [];
  for (const name of ['right', 'stale', 'throws'])
    runs.push(await tested(file, '--workload', name, '--seed', '1'));
  rmSync(file);
  expect(runs.map(({ code }) => code)).toEqual([0, 1, 1]);
  for (const stored of runs) await expectSameVerdict(stored);

  const history = join(runs[0]!.run, 'history.jsonl');
  writeFileSync(history, readFileSync(history, 'utf8').replaceAll('"value":1', '"value":2'));
  expect((await momus('check', history)).code).toBe(2);
});
