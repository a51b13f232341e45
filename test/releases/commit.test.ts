// @module-tag slow
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../source-files.ts';
import { project } from '../worlds/node/project.ts';

const { commitOf } = await import(join(ROOT, 'scripts/commit.mjs'));

/** A repository with one commit, and a function that runs Git in it. */
function repository() {
  const own = ['.gitattributes', 'scripts/archived-commit.txt'];
  const folder = project({
    ...{ 'src/a.ts': '', 'vendor/src/a.ts': '', 'README.md': '' },
    ...Object.fromEntries(own.map((file) => [file, readFileSync(join(ROOT, file), 'utf8')])),
  });
  const settings = ['user.name=a', 'user.email=a@example.com', 'commit.gpgsign=false'].flatMap((one) => [
    '-c',
    one,
  ]);
  const git = (...args: string[]) =>
    execFileSync('git', [...settings, ...args], { cwd: folder, stdio: 'pipe' });
  git('init');
  git('add', '.');
  git('commit', '--no-verify', '-m', 'First');
  return { folder, git, head: git('rev-parse', 'HEAD').toString().trim() };
}

test('a build knows its commit, and whether sources have changed since', () => {
  const { folder, head } = repository();
  writeFileSync(join(folder, 'README.md'), 'changed');
  expect(commitOf(folder, ['src'])).toBe(head);
  writeFileSync(join(folder, 'src/a.ts'), 'changed');
  expect(commitOf(folder, ['src'])).toBe(`${head}-dirty`);
});

test('an archive of the repository knows its commit', () => {
  const { git, head } = repository();
  const unpacked = project({});
  execFileSync('tar', ['-xf', '-'], { cwd: unpacked, input: git('archive', 'HEAD') });
  expect(commitOf(unpacked, ['src'])).toBe(head);
});

test("a copy inside another project does not take that project's commit", () => {
  expect(commitOf(join(repository().folder, 'vendor'), ['src'])).toBeNull();
});
