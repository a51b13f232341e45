// @module-tag slow
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readTest } from '../../src/cli/commands/test/test-input.ts';
import type { TestFlags } from '../../src/cli/flags/test-flags.ts';
import { whyNoVirtualTime } from '../../src/worlds/traced/support.ts';
import { projectWith } from '../worlds/hosts/project-with.ts';
import { keepProjects } from '../worlds/node/project.ts';
import { build, canBuild } from '../worlds/traced/behaviours/build.ts';
import { inProject } from './in-project.ts';

keepProjects();

const canTrace = (await whyNoVirtualTime()) === undefined;

const TESTS = `
import { execSync } from 'node:child_process';
import { test } from 'momus/test';

test('plain', { world: 'auto' }, ({ record }) => record('read', null, () => 1));

test('refused', () => execSync('ls | wc'));

test('traced', async ({ host, record }) => {
  await record('run', null, async () => (await host('box').run('env', '-i')).stdout);
  throw new Error('always');
});

test('threads', async ({ host, record }) => {
  await record('run', null, async () => (await host('box').run('./races', 'locked', '5', '4')).stdout);
});

test('home', async ({ host, record }) => {
  await record('run', null, async () => console.log('HOME', (await host('box').run('printenv', 'HOME')).stdout));
});
`;

function project() {
  const folder = projectWith([], { 'it.test.mjs': TESTS });
  const momus = (...args: string[]) => inProject(folder, ...args);
  return {
    folder,
    momus,
    run: async (name: string, ...flags: string[]) =>
      JSON.parse((await momus('test', 'it.test.mjs', '-t', name, '--json', ...flags)).out),
    specOf: (run: string) => readFileSync(join(folder, '.momus/runs', run, 'spec.yaml'), 'utf8'),
  };
}

describe('for a system, auto', () => {
  const worldOf = async (system: string, flags: Partial<TestFlags>) =>
    (await readTest(system, { world: 'auto', ...flags } as TestFlags)).spec.world;

  test('is its default world', async () => {
    expect([await worldOf('raft', {}), await worldOf('etcd', {})]).toEqual(['sim', 'virtual']);
  });

  test.each([
    { schedule: 'priorities' },
    { switches: 'instructions' },
    { explore: true },
    { mutate: true },
    { verifyDeterminism: true },
  ] as const)('is a world that supports %j', async (flags) => {
    expect(await worldOf('etcd', flags)).toBe('virtual');
  });
});

test('spec files tell auto from sim, and JSON output calls both sim', async () => {
  const { run, specOf, momus } = project();
  const [auto, sim] = [await run('plain', '--world', 'auto'), await run('plain', '--world', 'sim')];
  expect(specOf(auto.run)).toContain('world: auto\n');
  expect(specOf(sim.run)).toContain('world: sim\n');
  expect(auto.spec).toEqual(sim.spec);
  expect(JSON.parse((await momus('replay', auto.run, '--json')).out)).toMatchObject({ same: true });
  expect((await momus('replay', auto.run)).text).toContain('plain · auto world · seed');
});

describe.runIf(canTrace)('with traced programs', () => {
  test('--world auto equals no flag, and save measures with few runs', async () => {
    const { folder, run, momus, specOf } = project();
    const [usual, auto] = [await run('traced'), await run('traced', '--world', 'auto')];
    expect(auto.spec).toMatchObject({ traced: ['env'] });
    expect(auto.fingerprint).toBe(usual.fingerprint);
    expect(specOf(auto.run)).toBe(specOf(usual.run));
    expect((await momus('save', auto.run, join(folder, '.momus/saved'), '--runs', '5')).text).toContain(
      'it fails in 5 of 5 runs',
    );
  });

  test.runIf(canBuild)('auto schedules threads as the flags say, and replays that', async () => {
    const { folder, run, momus } = project();
    build('races', folder, join(import.meta.dirname, '../../bench/virtual-time'));
    const runs = [
      await run('threads'),
      await run('threads', '--schedule', 'priorities'),
      await run('threads', '--switches', 'instructions'),
    ];
    expect(new Set(runs.map(({ fingerprint }) => fingerprint)).size).toBe(3);
    for (const { run: id } of runs.slice(1))
      expect(JSON.parse((await momus('replay', id, '--json')).out)).toMatchObject({ same: true });
  });

  test('the virtual world has the hosts of auto', async () => {
    const { momus } = project();
    const home = async (...flags: string[]) =>
      /HOME (\S+)/.exec((await momus('test', 'it.test.mjs', '-t', 'home', ...flags)).text)?.[1];
    expect(await home()).toBe('/home');
    expect(await home('--world', 'virtual')).toBe('/home');
  });
});
