// @module-tag slow
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../source-files.ts';

const manifest = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));

/** Runs one file of the repository in a folder that has neither sources nor packages. */
function runAlone(file: string, ...args: readonly string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'momus alone ö '));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const path of ['bin', 'scripts', 'package.json'])
    cpSync(join(ROOT, path), join(folder, path), { recursive: true });
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(folder, file), ...args], {
    encoding: 'utf8',
  });
  return { status, printed: `${stdout}${stderr}` };
}

test('the command says that it was never built', () => {
  const { status, printed } = runAlone(manifest.bin.momus, 'list');
  expect(printed).toMatch(/^momus: .*never built.*\n$/);
  expect(status).toBe(64);
});

test('an installation without development dependencies succeeds, and says that nothing was built', () => {
  const { status, printed } = runAlone('scripts/setup.mjs', '--prepare');
  expect(printed).toMatch(/^not built: .*npm start.*\n$/);
  expect(status).toBe(0);
});

test('an optional package of any version is no reason to refuse the installation', () => {
  const { peerDependencies, peerDependenciesMeta } = manifest;
  expect(Object.keys(peerDependencies)).toContain('vitest');
  for (const [name, range] of Object.entries(peerDependencies))
    expect([name, range, peerDependenciesMeta[name]]).toEqual([name, '*', { optional: true }]);
});
