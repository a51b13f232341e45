// @module-tag slow

import { cpSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, test } from 'vitest';
import { exitCodeOfRuns } from '../../src/cli/reports/run-results.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { RunPool } from '../../src/run/pool/run-pool.ts';
import type { JudgedRun } from '../../src/run/pool/run-task.ts';
import { titleOf } from '../../src/run/trials/title.ts';
import { registryWith } from '../../src/run/user-files/registry-with.ts';
import { Driver } from '../../src/search/driver.ts';
import { openRun } from '../../src/store/recorded-run.ts';
import { Store } from '../../src/store/store.ts';
import { momus } from '../cli/momus.ts';
import { temporaryFolder } from '../histories/temporary.ts';
import { ROOT } from '../source-files.ts';

const temporary = temporaryFolder();

/** Copies the project, and returns a function that resolves paths in the copy. */
function project(name: string): (...path: string[]) => string {
  const at = (...path: string[]) => join(temporary(name), ...path);
  cpSync(join(import.meta.dirname, 'project'), at(), { recursive: true });
  mkdirSync(at('node_modules'));
  symlinkSync(ROOT, at('node_modules/momus'));
  return at;
}

function failuresIn(store: string) {
  return readdirSync(join(store, 'runs')).map((run) => {
    const { valid, record } = openRun(join(store, 'runs', run));
    return { run, valid, fingerprint: record?.fingerprint };
  });
}

/** Runs a test runner in a project. */
function node(cwd: string, ...args: string[]) {
  const env = { NO_COLOR: '1', VITEST: undefined, VITEST_POOL_ID: undefined, VITEST_WORKER_ID: undefined };
  return execa(process.execPath, args, { cwd, env, reject: false, all: true });
}

/** A failing search of each kind, by its file. */
const FAILING = { 'crash-points.mjs': 'in place', 'interleave.mjs': 'racy' };

describe('searches of crash points and interleavings', () => {
  const at = (...path: string[]) => join(temporary('searches'), ...path);
  const specs = Object.entries(FAILING).map(([file, workload]) => ({ system: `./${file}`, workload }));
  let runner: Awaited<ReturnType<typeof node>>;
  let failures: ReturnType<typeof failuresIn>;

  beforeAll(async () => {
    project('searches');
    runner = await node(at(), '--test', ...Object.keys(FAILING));
    failures = failuresIn(at('.momus'));
  });

  test('are reported and stored by node:test', () => {
    for (const text of [
      /a crash state does not recover: db loses power after .*npx momus replay/s,
      /by a rename: all \d+ crash states recover/,
      /Running add twice concurrently.*npx momus replay/s,
      /atomic: tried 1 of 2 operations/,
    ])
      expect(runner.all).toMatch(text);
    const failure = { valid: false, fingerprint: expect.any(String) };
    expect([runner.exitCode, failures]).toMatchObject([1, [failure, failure]]);
  });

  test('have the same findings in test, campaign and regress', async () => {
    const absolute = specs.map((spec) => ({ ...spec, system: at(spec.system) }));
    const [campaign, saved] = [temporary('campaign.yaml'), temporary('saved')];
    writeFileSync(campaign, JSON.stringify({ include: absolute, seeds: 1 }));
    mkdirSync(saved);
    for (const [i, spec] of absolute.entries())
      writeFileSync(join(saved, `${i}.yaml`), JSON.stringify({ ...spec, seed: 1 }));
    for (const [command, inputs] of Object.entries({
      test: absolute.map(({ system, workload }) => [system, '-t', workload]),
      campaign: [[campaign]],
      regress: [[saved]],
    })) {
      const store = temporary(`store-of-${command}`);
      for (const input of inputs) {
        const { code, out } = await momus(command, ...input, '--threads', '1', '--store', store);
        expect([command, code], out).toEqual([command, 1]);
      }
      expect([command, failuresIn(store)]).toEqual([command, failures]);
    }
  });
});

describe('a stopped search', () => {
  /** Searches a test, and ends its budget before the next run once it has made a trial. */
  async function stoppedAfterTrial(file: string, workload: string, crashLimit?: number) {
    const at = project(workload);
    const input = { system: at(file), workload, seed: 1, ...(!crashLimit && { interleave: 100 }) };
    const { spec } = resolveSpec(input, await registryWith(input));
    new Store(at('store')).prepare();
    const driver = new Driver(new RunPool({ threads: 1 }));
    const { pool } = driver;
    const run = pool.withWorker.bind(pool);
    pool.withWorker = (work) => {
      if (driver.trials.done > 0) void driver.finishEarly();
      return run(work);
    };
    const runs = {
      spec,
      seeds: [1],
      crashLimit,
      store: at('store'),
      keep: 'failures',
      untilInvalid: false,
    } as const;
    return { store: runs.store, result: (await driver.run(runs))[0] as JudgedRun };
  }

  test('marks and stores an unconfirmed finding, which neither passes nor fails', async () => {
    const { store, result } = await stoppedAfterTrial('interleave.mjs', 'racy');
    expect([titleOf(result.outcome), exitCodeOfRuns([result])]).toEqual(['unconfirmed race: add twice', 2]);
    const { code, out, err } = await momus('replay', result.run!, '--store', store);
    expect([code, out], err).toEqual([1, expect.not.stringContaining('not the same run')]);
  });

  test('names the crash states that it has not tried', async () => {
    const { result } = await stoppedAfterTrial('crash-points.mjs', 'by a rename', 100);
    expect(result.searched!.vacuous.join()).toMatch(/crash states? w\w+ not tried: the search was stopped/);
  });

  test('does not pass before its first trial', async () => {
    const at = project('early');
    const { code, err } = await momus(
      'test',
      at('interleave.mjs'),
      '--budget',
      '1ms',
      '--store',
      at('store'),
    );
    expect([code, err]).toEqual([2, expect.stringContaining('"racy" was not tested')]);
  });
});

test('a suite without a successful request is not searched, and a known finding does not excuse that', async () => {
  const at = project('rejected');
  const flags = ['--update-known', at('known.yaml'), '--store', at('store')];
  const { code, out, err } = await momus('test', at('rejected.mjs'), ...flags);
  expect([code, err]).toEqual([2, expect.stringContaining('DATABASE_URL is not set')]);
  expect(out).not.toContain('tried');
});

test('a campaign file with a test that never ran is unknown', async () => {
  const at = project('unfinished');
  writeFileSync(at('campaign.yaml'), 'systems: [abd, raft]\ntimeLimit: 2s\nseeds: 1\nstop: { runs: 1 }\n');
  expect(
    await momus('campaign', at('campaign.yaml'), '--threads', '1', '--store', at('store')),
  ).toMatchObject({
    code: 2,
    out: expect.stringMatching(/\? no verdict, because \d+ of \d+ tests never ran/),
  });
});
