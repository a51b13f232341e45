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
  await execa('npm', ['ci', '--omit=optional', '--prefer-offline', '--no-audit', '--no-fund'], {
    cwd: directory,
  });
  vi.stubEnv('RECHECK_SYNC_BACKEND', 'pure');
}, 300_000);

afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

function exponentialAmong(patterns: readonly Pattern[]): string[] {
  const { checkSync } = createRequire(join(directory, 'package.json'))('recheck');
  return patterns
    .filter(({ source }) => REPEATED_GROUP.test(source))
    .flatMap(({ place, source, flags }) => {
      const { status, complexity, attack }: Diagnostics = checkSync(source, flags, LIMITS);
      if (status === 'unknown') return [`${place}: could not be analysed`];
      return complexity?.type === 'exponential' ? [`${place}: hangs on ${attack?.pattern}`] : [];
    });
}

test.each([
  String.raw`/"(?:[^"\\]+|\\.)*"/g`,
  String.raw`/(?<=\s)"(?:[^"$]|\$\w+)*"/`,
  String.raw`new RegExp('^(?:\\s|;.*)*$')`,
])('the analysis finds that %s is exponential', (text) => {
  expect(exponentialAmong(patternsIn({ path: 'a.ts', text }))).toEqual([expect.stringContaining('hangs on')]);
});

test('no regular expression backtracks exponentially', () => {
  const files = sourceFiles('bin', 'src', 'checkers', 'histories', 'nemeses', 'workloads');
  const patterns = files.filter(({ text }) => REPEATED_GROUP.test(text)).flatMap(patternsIn);
  expect(patterns.length).toBeGreaterThan(100);
  expect(exponentialAmong(patterns)).toEqual([]);
}, 600_000);
