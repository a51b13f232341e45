// @module-tag slow
// @module-tag nightly
// @module-tag traced
// MOMUS_ENVIRONMENTS=DIRECTORY keeps the download of .NET between runs.
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { conda } from '../../../../bench/known-bugs/rows.ts';
import { install } from '../../../../bench/known-bugs/versions.ts';
import { ROOT } from '../../../source-files.ts';
import { MICROMAMBA, program, TRACING } from '../../../suite/requirements.ts';
import { projectWith } from '../../hosts/project-with.ts';

const SEEDS = ['1', '2'];

const source = (name: string) => readFileSync(join(import.meta.dirname, name), 'utf8');

/** Runs a test of `stores.mjs` with several seeds, and replays each run. */
async function expectPassAndReplay(cwd: string, name: string, PATH = process.env.PATH!): Promise<void> {
  const momus = (...args: string[]) =>
    execa(process.execPath, [join(ROOT, 'bin/momus.mjs'), ...args], {
      cwd,
      all: true,
      reject: false,
      env: { PATH },
    });
  for (const seed of SEEDS) {
    const { exitCode, all } = await momus(
      'test',
      'stores.test.mjs',
      '-t',
      name,
      '--seed',
      seed,
      '--no-report',
    );
    expect(exitCode, all).toBe(0);
    expect(all).not.toMatch(/not supported in virtual time|a replay may differ/);
  }
  const runs = readdirSync(join(cwd, '.momus/runs'));
  expect(runs).toHaveLength(SEEDS.length);
  const histories = runs.map((run) => readFileSync(join(cwd, '.momus/runs', run, 'history.jsonl'), 'utf8'));
  for (const fault of ['process/kill', 'disk/lose-unsynced']) expect(histories.join('')).toContain(fault);
  for (const run of runs) expect((await momus('replay', run)).all).toContain('✓ the same run');
}

/** Calls the C# compiler directly, so that no packages are restored. */
function compile(dotnet: string, cwd: string): void {
  const only = (directory: string) => join(directory, readdirSync(directory)[0]!);
  const references = ['Microsoft.NETCore.App.Ref', 'Microsoft.AspNetCore.App.Ref'].flatMap((pack) => {
    const directory = only(join(only(join(dotnet, 'packs', pack)), 'ref'));
    return readdirSync(directory).flatMap((name) =>
      name.endsWith('.dll') ? `-r:${join(directory, name)}` : [],
    );
  });
  const compiler = join(only(join(dotnet, 'sdk')), 'Roslyn/bincore/csc.dll');
  execFileSync(join(dotnet, 'dotnet'), [compiler, '-nologo', '-out:Store.dll', 'Store.cs', ...references], {
    cwd,
    env: { ...process.env, DOTNET_SYSTEM_GLOBALIZATION_INVARIANT: '1' },
  });
  const runtimeOptions = {
    framework: { name: 'Microsoft.AspNetCore.App', version: '10.0.0' },
    configProperties: { 'System.Globalization.Invariant': true },
  };
  writeFileSync(join(cwd, 'Store.runtimeconfig.json'), JSON.stringify({ runtimeOptions }));
}

test.runIf(TRACING.isMet() && MICROMAMBA.isMet())(
  'an ASP.NET server passes and replays under kills and power losses',
  async () => {
    const cwd = projectWith([], { 'stores.test.mjs': source('stores.mjs'), 'Store.cs': source('Store.cs') });
    const root = process.env.MOMUS_ENVIRONMENTS ?? projectWith([], {});
    const dotnet = join(install(conda('dotnet', '10.0'), root), 'lib/dotnet');
    compile(dotnet, cwd);
    await expectPassAndReplay(cwd, 'ASP.NET', dotnet + delimiter + process.env.PATH);
  },
);

test.runIf(TRACING.isMet() && program('dqlite-demo', 'go-dqlite').isMet())(
  'a dqlite cluster passes and replays under kills and power losses',
  () => expectPassAndReplay(projectWith([], { 'stores.test.mjs': source('stores.mjs') }), 'dqlite'),
);
