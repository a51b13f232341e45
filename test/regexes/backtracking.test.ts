// @module-tag slow
// Analyses the regular expressions of the product with recheck. It is installed here, so that users do not download its native builds.
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { sourceFiles } from '../source-files.ts';
import { type Pattern, patternsIn } from './patterns.ts';

interface Diagnostics {
  readonly status: 'safe' | 'vulnerable' | 'unknown';
  readonly complexity?: { readonly type: string };
  readonly attack?: { readonly pattern: string };
}

/** The limits count steps, so the results do not depend on the machine's speed. */
const LIMITS = {
  timeout: null,
  attackTimeout: null,
  incubationTimeout: null,
  seedingTimeout: null,
  randomSeed: 1,
  maxIteration: 2,
  maxAttackStringSize: 300,
  attackLimit: 1_000_000,
  maxNFASize: 5_000,
  maxInitialGenerationSize: 100,
};

/** Exponential backtracking needs a repeated group. */
const REPEATED_GROUP = /\)([*+]|\{\d+,)/;

const directory = mkdtempSync(join(tmpdir(), 'momus-recheck-'));

beforeAll(async () => {
  for (const file of ['package.json', 'package-lock.json'])
    copyFileSync(join(import.meta.dirname, file), join(directory, file));
  await execa('npm', ['ci', '--prefer-offline', '--no-audit', '--no-fund'], {
    cwd: directory,
  });
  // The native build is five times as fast as the one in JavaScript, but Linux on arm64 has none.
  vi.stubEnv('RECHECK_BACKEND', process.arch === 'x64' ? 'native' : 'pure');
}, 300_000);

afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

async function exponentialAmong(patterns: readonly Pattern[]): Promise<string[]> {
  const { check } = createRequire(join(directory, 'package.json'))('recheck');
  const problems: string[] = [];
  for (const { place, source, flags } of patterns.filter(({ source }) => REPEATED_GROUP.test(source))) {
    const { status, complexity, attack }: Diagnostics = await check(source, flags, LIMITS);
    if (status === 'unknown') problems.push(`${place}: could not be analysed`);
    else if (complexity?.type === 'exponential') problems.push(`${place}: hangs on ${attack?.pattern}`);
  }
  return problems;
}

test.each([
  String.raw`/"(?:[^"\\]+|\\.)*"/g`,
  String.raw`/(?<=\s)"(?:[^"$]|\$\w+)*"/`,
  String.raw`new RegExp('^(?:\\s|;.*)*$')`,
])('the analysis finds that %s is exponential', async (text) => {
  expect(await exponentialAmong(patternsIn({ path: 'a.ts', text }))).toEqual([
    expect.stringContaining('hangs on'),
  ]);
});

test('no regular expression backtracks exponentially', async () => {
  const files = sourceFiles('bin', 'src', 'checkers', 'histories', 'nemeses', 'workloads');
  const patterns = files.filter(({ text }) => REPEATED_GROUP.test(text)).flatMap(patternsIn);
  expect(patterns.length).toBeGreaterThan(100);
  expect(await exponentialAmong(patterns)).toEqual([]);
}, 600_000);
