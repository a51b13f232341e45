// @module-tag slow
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeEach, expect, test } from 'vitest';
import { filesOf } from '../docs/page.ts';
import { temporaryFolder } from '../histories/temporary.ts';
import { ROOT } from '../source-files.ts';

const temporary = temporaryFolder();
let folder: string;

beforeEach(({ task }) => {
  folder = temporary(task.id);
  mkdirSync(join(folder, 'node_modules'), { recursive: true });
  symlinkSync(ROOT, join(folder, 'node_modules/momus'));
  const files = filesOf('docs/invariants-and-models.md');
  for (const name of ['cart.mjs', 'storm.mjs', 'few.mjs']) writeFileSync(join(folder, name), files[name]!);
});

const momus = (...args: readonly string[]) =>
  execa(process.execPath, [join(ROOT, 'dist/src/cli/main.js'), ...args], {
    ...{ cwd: folder, reject: false, env: { NO_COLOR: '1' } },
  });

const SHORT = ['--seed', '1', '--time-limit', '5s'];

test('a workload, a nemesis and a checker of one’s own are named by their files, and the run replays', async () => {
  const parts = ['--workload', './cart.mjs:carts=1', '--nemesis', './storm.mjs:interval=1s'];
  const { exitCode, stdout } = await momus(
    'test',
    'raft',
    ...parts,
    '--checker',
    './few.mjs',
    ...SHORT,
    '--no-report',
  );
  expect(stdout).toContain('✗ no cart is changed more than 50 times');
  expect(stdout).toContain('✓ linearizable');
  expect(stdout).toMatch(/ [1-9]\d* faults/);
  expect(exitCode).toBe(1);
  expect((await momus('replay', 'raft-1')).stdout).toContain('✓ the same run');
});

test('what is wrong in such a file is said in a line', async () => {
  const cart = readFileSync(join(folder, 'cart.mjs'), 'utf8');
  writeFileSync(join(folder, 'misnamed.mjs'), cart.replace("like: 'register'", "like: 'registr'"));
  writeFileSync(join(folder, 'throws.mjs'), cart.replace('random.int', 'rnd.int'));
  const run = (file: string) => momus('test', 'raft', '--workload', file, ...SHORT);
  for (const [file, message] of [
    ['./misnamed.mjs', 'raft does not support registr (did you mean "register"?)'],
    ['./throws.mjs', 'its generator threw ReferenceError: rnd is not defined at throws.mjs:'],
    ['./storm.mjs', 'exports "nemesis", but no "workload"'],
    ['./no.mjs', 'no such file; name a module that exports a workload'],
  ] as const) {
    const { exitCode, stderr } = await run(file);
    expect(stderr).toContain(message);
    expect(exitCode).toBe(64);
  }
});
