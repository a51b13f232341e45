import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { expect } from 'vitest';
import { ROOT } from '../source-files.ts';

export const built = (path: string) => JSON.stringify(pathToFileURL(join(ROOT, 'dist/src', path)));

/** Writes files to a new directory, and returns a function that runs `momus` there. */
export function project(cwd: string, files: Readonly<Record<string, string>>) {
  mkdirSync(cwd);
  for (const [file, text] of Object.entries(files)) writeFileSync(join(cwd, file), text);
  const momus = (line: string, env: Readonly<Record<string, string>> = {}) =>
    execa(process.execPath, [join(ROOT, 'dist/src/cli/main.js'), ...line.split(' ')], {
      cwd,
      reject: false,
      timeout: 120_000,
      killSignal: 'SIGKILL',
      env: { NO_COLOR: '1', ...env },
    });
  return momus;
}

export function expectCrash(
  { exitCode, stderr }: { exitCode?: number; stderr: string },
  property: string,
): void {
  expect(stderr).toContain(`momus: internal assertion failed: ${property}`);
  expect(stderr).toContain('This is a bug in Momus, not in the system under test');
  expect(stderr).toContain('The command was: ');
  expect(exitCode).toBe(70);
}

const TESTS = `
import { closeSync, fsyncSync, openSync, writeSync } from 'node:fs';
import { test } from 'momus/test';

test('retries', async ({ host, sleep }) => {
  const db = host('db');
  for (const text of ['one', 'two']) {
    db.run(() => {
      for (let tries = 0; tries < 3; tries++)
        try {
          const fd = openSync('data', 'w');
          writeSync(fd, text);
          fsyncSync(fd);
          return closeSync(fd);
        } catch {}
    });
    await sleep('1 s');
  }
  await db.losePower();
});`;

/** Runs a function test whose worker processes first load `patch`, which plants a bug in Momus. */
export function testWithBug(cwd: string, patch: string, flags = '') {
  const momus = project(cwd, { 'a.test.mjs': TESTS, 'bug.mjs': `if (process.send) {${patch}}` });
  const NODE_OPTIONS = `--import=${pathToFileURL(join(cwd, 'bug.mjs'))}`;
  return momus(`test a.test.mjs --no-report --seed 1 --threads 1 ${flags}`.trim(), {
    NODE_OPTIONS,
    MOMUS_SNAPSHOTS: 'always',
  });
}
