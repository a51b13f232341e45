// @module-tag slow
// @module-tag e2e
// @module-tag serial
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execaSync } from 'execa';
import { expect, test } from 'vitest';
import { isBroken, linksOn } from '../markdown-links.ts';
import { PACKAGED_PAGES } from '../packaged-files.ts';
import { ROOT } from '../source-files.ts';
import { CHECKOUT } from '../suite/requirements.ts';
import { INSTALLED } from './pack.ts';
import { type Project, projects, TARBALL } from './project.ts';

const { empty, installed } = projects();
const isCheckout = CHECKOUT.isMet();

/** Runs a test with the installed command, and checks that its record names the commit under test. */
async function expectWorking(project: Project, command = 'momus'): Promise<void> {
  await project.run(`${command} test raft --seed 1 --time-limit 5s --no-report`);
  const commit = isCheckout ? execaSync('git', ['rev-parse', 'HEAD'], { cwd: ROOT }).stdout : '';
  expect(project.read('.momus/runs/raft-1/run.json')).toContain(commit && `"commit": "${commit}`);
}

test('npx runs the command, and programs import the package', async () => {
  const project = installed();
  expect(await project.run('npx --no-install momus list systems')).toContain('raft');
  const program = "import { runSpec } from 'momus'; console.log(typeof runSpec)";
  expect(await project.run(['node', '--input-type=module', '-e', program])).toBe('function');
});

test('the package has at most 1,500 files', () => {
  const entries = readdirSync(join(INSTALLED, 'node_modules/momus'), {
    recursive: true,
    withFileTypes: true,
  });
  expect(entries.filter((entry) => entry.isFile()).length).toBeLessThanOrEqual(1_500);
});

test('every link in the package leads to a file and a heading in the package', () => {
  const root = join(INSTALLED, 'node_modules/momus');
  const pages = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith('.md') && !file.startsWith('node_modules'),
  );
  // The quick tests of links and of outage cases rely on this list.
  expect(pages.toSorted()).toEqual(PACKAGED_PAGES.toSorted());
  const links = pages.flatMap((page) => linksOn(root, page));
  expect(links.length).toBeGreaterThan(300);
  expect(links.filter((link) => isBroken(root, link))).toEqual([]);
});

// Each commit installs with npm, and with pnpm, whose strict layout reveals undeclared dependencies.
test('npm installs it globally', { tags: ['nightly'] }, async () => {
  const project = empty();
  await project.run(['npm', 'install', '--global', '--prefix', '.', TARBALL]);
  await expectWorking(project, 'bin/momus');
});

// npm downloads every development dependency to build it.
test.runIf(isCheckout)('npm installs it from a Git URL', { tags: ['nightly', 'needs-git'] }, async () => {
  const project = empty();
  // The build can outlast the timeout after which `install` starts again.
  const url = `git+${pathToFileURL(ROOT).href.replace(/\/$/, '')}`;
  await project.run(['npm', 'install', '--no-audit', '--no-fund', url]);
  await expectWorking(project);
});

test('pnpm installs it', async () => {
  const project = empty();
  await project.run(['npx', '--yes', 'pnpm@12.30.1', 'add', '--store-dir', '.store', TARBALL]);
  await expectWorking(project);
});

test('Yarn installs it', { tags: ['nightly'] }, async () => {
  const project = empty();
  // Yarn 1 caches a local tarball by its path, and would install an earlier build.
  await project.run(['npx', '--yes', 'yarn@1.22.22', 'add', '--cache-folder', '.cache', TARBALL]);
  await expectWorking(project);
});

test('it installs beside older versions of its peer dependencies', { tags: ['nightly'] }, async () => {
  const project = empty();
  await project.install('ioredis@5.11.1', 'pg@8.11.6', 'vitest@3.2.7');
  await project.install(TARBALL);
  project.copy('test/e2e/vitest/register.example.ts', 'register.test.ts');
  expect(await project.run('vitest run --root .')).toMatch(/Tests +2 passed/);
});
