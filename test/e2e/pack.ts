// Global setup of the end-to-end tests: packs this checkout and installs the tarball, once for each build.
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { ROOT } from '../source-files.ts';
import { PINNED_REGISTRY } from './registry-date.ts';

const CACHE = join(ROOT, 'node_modules/.cache/e2e');

/** A project that has `momus.tgz` and has installed it. Tests work on copies. */
export const INSTALLED = join(CACHE, buildId());

export async function setup(): Promise<void> {
  if (existsSync(INSTALLED)) return;
  mkdirSync(dirname(INSTALLED), { recursive: true });
  const project = mkdtempSync(join(CACHE, 'new-'));
  const { stdout } = await execa(
    'npm',
    ['pack', '--silent', '--ignore-scripts', '--pack-destination', project],
    { cwd: ROOT },
  );
  renameSync(join(project, stdout.split('\n').at(-1)!), join(project, 'momus.tgz'));
  writeFileSync(join(project, 'package.json'), '{ "name": "project" }');
  await execa('npm', ['install', '--no-audit', '--no-fund', './momus.tgz'], {
    cwd: project,
    env: PINNED_REGISTRY,
  });
  // Another vitest process may have finished first.
  if (existsSync(INSTALLED)) rmSync(project, { recursive: true });
  else renameSync(project, INSTALLED);
}

function buildId(): string {
  const commit = join(ROOT, 'dist/src/commit.txt');
  return createHash('sha256')
    .update(String(statSync(join(ROOT, 'dist/.built')).mtimeMs))
    .update(existsSync(commit) ? readFileSync(commit) : '')
    .digest('hex')
    .slice(0, 12);
}
